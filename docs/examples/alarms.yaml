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
    - name: microsoft-365
      host: smtp.office365.com
      port: 587
      user: haechi@example.com
      oauth:
        tokenUrl: https://login.microsoftonline.com/example.com/oauth2/v2.0/token
        clientId: 00000000-0000-0000-0000-000000000000
        clientSecret: its client secret
        scope: https://outlook.office365.com/.default
      from: haechi@example.com
      to: [ops@example.com]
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
