from rabbitmq_workers import Reject


def count_sales(year: int, month: int) -> int:
    """Stand in for one slow step of a job."""
    if year < 2000:
        raise Reject(f"there are no records of {year}")
    return 10 * month
