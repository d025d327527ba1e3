"""The same job in each library. A module sends the jobs if it is run, and else handles them."""
