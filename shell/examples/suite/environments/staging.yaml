# 'hyperscale target' stands in for a real server. CI sets SHOP_PASSWORD.
target: http://127.0.0.1:8080
users: 50
length: 1m
slowest: 500
