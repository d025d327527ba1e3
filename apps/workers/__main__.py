"""`python -m workers`."""

from rabbitmq_workers import main

if __name__ == "__main__":
    main()
