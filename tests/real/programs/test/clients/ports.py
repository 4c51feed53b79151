"""Prints the server behind each usual port of localhost and behind each advertised address, and ends with status 9."""
import json
import os
import socket


def greeting(host, port):
    with socket.create_connection((host, int(port))) as connection:
        return json.loads(connection.makefile().readline().removeprefix("INFO"))


print("ports:", *(greeting("localhost", port)["server_name"] for port in (4222, 4223, 4224)))
advertised = greeting("127.0.0.1", 4222)["connect_urls"]
print("advertised:", *sorted(greeting(*address.split(":"))["server_name"] for address in advertised))
print("url:", os.environ["NATS_URL"], open("local.txt").read())
open("left.txt", "w").close()
raise SystemExit(9)
