import io.prometheus.client.CollectorRegistry;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.exporter.pushgateway.Format;
import io.prometheus.metrics.exporter.pushgateway.PushGateway;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.URL;
import java.util.Map;

/** Pushes to the gateway at the URL that is given, as a batch job does. */
class Push {
  public static void main(String[] args) throws Exception {
    URL url = new URL(args[0]);
    for (Format format : Format.values()) pushWithPresentClient(url, format);
    pushWithOldClient(url);
  }

  private static void pushWithPresentClient(URL url, Format format) throws Exception {
    PrometheusRegistry registry = new PrometheusRegistry();
    Counter.builder().name("runs_total").help("Runs.").register(registry).inc();
    Histogram.builder().name("seconds").help("Duration.").classicOnly().classicUpperBounds(1).register(registry).observe(2);
    String address = url.getHost() + ":" + url.getPort();
    for (String job : new String[] {format.name(), "removed"}) {
      PushGateway gateway = PushGateway.builder().address(address).job(job).groupingKey("path", "/var/lib/")
          .format(format).registry(registry).build();
      gateway.push();
      gateway.pushAdd();
      if (job.equals("removed")) gateway.delete();
    }
  }

  private static void pushWithOldClient(URL url) throws Exception {
    CollectorRegistry registry = new CollectorRegistry();
    io.prometheus.client.Gauge.build("last_run", "Last run.").register(registry).set(1.5);
    var gateway = new io.prometheus.client.exporter.PushGateway(url);
    gateway.push(registry, "my_batch_job", Map.of("path", "/var/lib/"));
    gateway.pushAdd(registry, "my_batch_job", Map.of("path", "/var/lib/"));
    gateway.pushAdd(registry, "removed");
    gateway.delete("removed");
  }
}
