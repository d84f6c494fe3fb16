# A web application firewall in front of a shop. It needs the packages libmodsecurity3 and modsecurity-crs. Try it:
#   haechi run --config docs/examples/waf.yaml --files docs/examples/waf
#   curl 'http://127.61.0.1:8080/?q=shoes'
#   curl 'http://127.61.0.1:8080/?q=<script>alert(1)</script>'
haechi: 1
wafEngine:
  processes: 1
  # The default. With false, ModSecurity also inspects the requests that no rule can match.
  screen: true
  maxQueuedRequests: 256
  maxQueuedBytes: 16777216
pools:
  - name: shop
    members:
      - { name: shop1, address: 127.61.0.11, port: 9001 }
    healthCheck:
      type: none
listeners:
  - name: front
    address: 127.61.0.1
    port: 8080
    pool: shop
    # `waf: {mode: block}` is enough. The rest tunes it.
    waf:
      mode: block
      # waf/shop-rules.conf, in addition to the installed Core Rule Set.
      ruleSet: shop-rules
      exclusions:
        # Editors may write HTML into one field of one form.
        - { tag: attack-xss, path: /admin/pages, target: 'arg:html' }
        # Clients may use an IP address as the host.
        - { rule: 920350 }
    # Only for requests that match no route.
    defaultPoolWafExclusions:
      - { tag: attack-xss, path: /preview, host: cms.example.com }
    routes:
      # This route follows the listener's settings, and adds an exclusion that no other site gets.
      - name: wiki
        hosts: [wiki.example.com]
        pool: shop
        wafExclusions:
          - { tag: attack-xss, path: /edit, target: 'arg:text' }
          # The Core Rule Set's exclusions for this application.
          - { profile: dokuwiki }
          # No rule inspects this field.
          - { freeText: 'arg:json.blocks.*.text', pathPattern: /pages/*/draft }
          # Bodies of any type and size pass without inspection.
          - { files: true, pathPattern: /pages/*/attachments }
          # Large forms are inspected in full.
          - { maxInspectedBytes: 1048576, path: /edit, method: POST, contentType: application/x-www-form-urlencoded }
      # A route inherits the fields that it neither sets nor clears, such as `ruleSet`.
      - name: uploads
        paths: [/uploads]
        pool: shop
        clear: [waf.exclusions]
        waf:
          maxInspectedBytes: 65536
          oversizedBody: partial
          maxArguments: 50
          inspectionTimeout: 10s
          failurePolicy: open
      # Try a stricter level without refusing anything.
      - name: api
        paths: [/api]
        pool: shop
        waf: { mode: detect, paranoiaLevel: 2, anomalyThreshold: 10 }
      - name: static
        paths: [/static]
        pool: shop
        waf: { enabled: false }
