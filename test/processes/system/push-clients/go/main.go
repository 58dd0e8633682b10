// Pushes to the gateway at the URL that is given, as a batch job does.
package main

import (
	"log"
	"os"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/push"
	"github.com/prometheus/common/expfmt"
)

func main() {
	runs := prometheus.NewCounter(prometheus.CounterOpts{Name: "runs_total", Help: "Runs."})
	runs.Inc()
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{Name: "seconds", Help: "Duration.", Buckets: []float64{1}})
	seconds.Observe(2)
	lastRun := prometheus.NewGauge(prometheus.GaugeOpts{Name: "last_run", Help: "Last run."})
	lastRun.Set(1.5)

	pusher := func(job string) *push.Pusher { return push.New(os.Args[1], job).Grouping("path", "/var/lib/") }
	check(pusher("backup").Collector(runs).Collector(seconds).Push())
	check(pusher("backup").Collector(lastRun).Format(expfmt.NewFormat(expfmt.TypeTextPlain)).Add())
	check(pusher("removed").Collector(lastRun).Push())
	check(pusher("removed").Delete())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
