"""`workers values`: the chart's values for an app."""
