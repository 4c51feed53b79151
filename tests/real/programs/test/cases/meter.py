"""MQTT. 'send' waits for each PUBACK. 'work' has a lasting session, and 'work anonymous' gives it a new name at each start."""
import sys
import time
import uuid

import paho.mqtt.client as mqtt

if sys.argv[1] == "work":
    name = uuid.uuid4().hex if "anonymous" in sys.argv else "worker"
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, name, clean_session=False)
    client.on_connect = lambda *_: client.subscribe("readings", qos=1)
    client.on_message = lambda _client, _data, message: print("got", message.payload.decode())
    client.connect("localhost")
    client.loop_forever()
client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
client.connect("localhost")
client.loop_start()
while True:
    time.sleep(1)
    reading = uuid.uuid4().hex[:8]
    sending = client.publish("readings", reading, qos=1)
    if sending.rc == mqtt.MQTT_ERR_SUCCESS:
        sending.wait_for_publish()
        print("sent", reading)
