# promtool 2.42 differs: it does not know this setting
global:
  scrape_native_histograms: true
  convert_classic_histograms_to_nhcb: true
# warning: 4:39: convert_classic_histograms_to_nhcb is not supported yet by this version of Tocsin and histograms stay classic
