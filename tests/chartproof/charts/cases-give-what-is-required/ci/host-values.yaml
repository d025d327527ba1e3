host: broker.example.com
