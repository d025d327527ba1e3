replcias: 3
