"""`python -m rabbitmq_workers`."""

from _workers_launcher import main

if __name__ == "__main__":
    main()
