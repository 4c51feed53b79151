# Mosquitto: one MQTT server, which saves its sessions and messages after each change.
name: Mosquitto
install: |
  Install Debian's package mosquitto, or without root and service:
    apt-get download mosquitto libdlt2 libwrap0 && for deb in *.deb; do dpkg-deb -x $deb ~/mosquitto; done
  and add --broker-dir ~/mosquitto
version: mosquitto -h
ports: [1883]
files:
  mosquitto.conf: |
    user root
    listener 1883 {{address}}
    allow_anonymous true
    persistence true
    persistence_location {{data}}/
    autosave_on_changes true
    autosave_interval 1
    max_queued_messages 0
start: mosquitto -c mosquitto.conf
environment:
  MQTT_URL: "mqtt://{{address1}}:1883"
