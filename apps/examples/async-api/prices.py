import os
from urllib.parse import quote

import httpx

from rabbitmq_workers import App, Message, Reject

app = App()

# All calls run on one event loop, so they can share a connection pool.
client = httpx.AsyncClient(base_url=os.environ["API_URL"], timeout=10)


@app.consumer("prices")
async def handle(message: Message) -> None:
    product = message.body.decode()
    response = await client.get(f"/{quote(product, safe='')}.json")
    if response.status_code == httpx.codes.NOT_FOUND:
        raise Reject(f"no such product: {product}")  # a retry cannot help
    response.raise_for_status()
    print(f"{product} costs {response.json()['cents']} cents")
