image: shop:1.0.0
port: 80
color: red
