# One configuration for staging and production. What differs comes from the job's variables.
#   haechi config apply -f config --dry-run
haechi: 1
vips:
  - {name: main, address: !env VIP} # 10.0.0.100/24
listeners:
  - name: web
    vip: main
    port: !env PORT # 80
    routes:
      - name: shop
        hosts: !env SHOP_HOSTS # shop.example.com, www.shop.example.com
        pool: shop
