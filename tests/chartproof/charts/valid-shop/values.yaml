domain: shop.example.com
components:
  front:
    port: 3000
    upstream: api
  api:
    port: 8000
    upstream: database
database:
  port: 5432
  login:
    user: shop
    word: correct horse battery
mail:
  sender: shop@example.com
