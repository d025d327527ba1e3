"""Generated documentation: values tables, and the graph of a release."""
