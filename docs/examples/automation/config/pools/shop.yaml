pools:
  - name: shop
    members:
      - {name: web1, address: !env WEB1} # 10.0.0.21:8080
      - {name: web2, address: !env WEB2}
    healthCheck:
      type: http
      path: /health
      headers: [{name: Authorization, secret: !env HEALTH_TOKEN}]
