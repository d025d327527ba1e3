"""The message of all contestants: 220 bytes of JSON, before a framework's envelope."""

from pydantic import BaseModel


class Item(BaseModel):
    sku: str
    quantity: int
    cents: int


class Order(BaseModel):
    id: int
    customer: str
    items: list[Item]


ORDER = Order(
    id=4711,
    customer="ada.lovelace@example.com",
    items=[Item(sku=f"teapot-blue-{number:05}", quantity=2, cents=1999) for number in range(3)],
)


def large_bodies(count: int) -> list[bytes]:
    """Return different bodies of 1 MB each."""
    return [b"%10d" % number * 100_000 for number in range(count)]
