# Builds the consumers of this folder with the pinned libraries. Usage: . clients.bash
clients=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=tests/real/programs/samples/libraries.bash
. "$clients/../samples/libraries.bash"

"$clients/../../../setup" table

for_celery() { pip_install "$clients/requirements.txt"; }
for_clients() {
  javac --release 25 -Xlint:all,-path,-classfile -Werror -cp "$cache/jars/*" -d . "$clients"/{,applications/}*.java
  (cd "$programs/go" && go vet "$clients/with_amqp091.go" && go build -o "$cache/clients/amqp091" "$clients/with_amqp091.go")
}
prepare_all
prepare celery "$clients/requirements.txt"
prepare clients "$clients"/*.{java,go} "$clients"/applications/*.java "$programs/java/pom.xml" "$programs/go/go.sum"

# A wrapper such as that of pyenv would count as a part of the program.
python=$(python3 -c 'import sys; print(sys.executable)')
export PYTHONPATH=$cache/python:$cache/celery NODE_PATH=$cache/node/node_modules CLASSPATH="$cache/clients:$cache/jars/*"

# command_of CLIENT: sets the array `command`
# shellcheck disable=SC2034 # the caller uses it
command_of() {
  case $1 in
  pika | aio-pika | celery) command=("$python" "$clients/with_${1/-/_}.py") ;;
  amqplib) command=(node "$clients/with_amqplib.js") ;;
  amqp091) command=("$cache/clients/amqp091") ;;
  java | spring) command=(java "With${1^}") ;;
  *) echo "unknown client: $1" >&2 && exit 2 ;;
  esac
}
