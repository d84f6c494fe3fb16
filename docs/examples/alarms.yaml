# Alarm notifications by webhook, e-mail and syslog.
# Try it on a cluster without traffic (npm start), with your own addresses (it replaces the WHOLE configuration; haechi config
# rollback restores it). On a production cluster, add the `alarms` section to its configuration, or use *Alarms* in the console.
#   haechi config apply -f docs/examples/alarms.yaml && haechi alarms test chat
haechi: 1
alarms:
  webhooks:
    # Each request is signed with the secret, so that the receiver can verify the sender.
    # With a heartbeat, the receiver can also notice that the whole cluster is down.
    - { name: chat, url: "https://hooks.example.com/haechi", secret: a long random text, heartbeatInterval: 1h }
  mail:
    - name: on-call
      host: mail.example.com
      port: 587
      security: starttls
      user: haechi
      password: its password
      from: haechi@example.com
      to: [on-call@example.com]
      # Send only critical alarms to the people on call.
      minimumSeverity: critical
      heartbeatInterval: 24h
  syslog:
    - name: archive
      host: logs.example.com
      port: 601
      transport: tcp
      # For Logstash. Leave it out for rsyslog.
      framing: newline
      facility: 16
      minimumSeverity: info
      heartbeatInterval: 1m
