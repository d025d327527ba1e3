import accounts
import mail
from jobs import app

__all__ = ["accounts", "app", "mail"]
