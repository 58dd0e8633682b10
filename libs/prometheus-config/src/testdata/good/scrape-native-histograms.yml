# promtool 2.42 differs: it does not know this setting
global:
  scrape_native_histograms: true
# error: 3:29: scrape_native_histograms is not supported yet by this version of Tocsin: only classic histograms are scraped
