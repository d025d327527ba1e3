"""Generated cases: values that turn a chart's features on, for `lint`, `diff` and `coverage`.

`usage` reads how the templates use each value, `choices` and `samples` say what else it could be,
and `search` combines those into a few cases that the chart accepts. Nothing is random.
"""
