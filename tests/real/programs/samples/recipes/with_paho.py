"""Publishes readings over MQTT, and receives them. With the argument 'bug', it subscribes only once, without a session."""
import os
import sys
import time
from urllib.parse import urlparse

import paho.mqtt.client as mqtt

ledger = open(os.environ["CRASHQ_LEDGER"], "a", buffering=1)
url = urlparse(os.environ["MQTT_URL"])
bug = "bug" in sys.argv

client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, "meter", clean_session=bug)
client.on_message = lambda _client, _data, message: print("done", message.payload.decode(), file=ledger)
if not bug:
    client.on_connect = lambda *_: client.subscribe("readings", qos=1)
client.connect(url.hostname, url.port, keepalive=10)
client.subscribe("readings", qos=1)
client.on_publish = lambda _client, _data, number, *_: print("want", sent[number], file=ledger)
sent, due = {}, 0
while True:
    if time.monotonic() >= due:
        reading, due = str(time.time()), time.monotonic() + 1
        sent[client.publish("readings", reading, qos=1).mid] = reading
    if client.loop(1) != mqtt.MQTT_ERR_SUCCESS:
        time.sleep(1)
        try:
            client.reconnect()
        except OSError as error:
            print(repr(error), file=sys.stderr)
