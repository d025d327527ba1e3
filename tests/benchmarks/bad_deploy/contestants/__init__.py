"""The same job in each library. Workers import these modules, and running one sends the jobs."""
