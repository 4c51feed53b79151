# Installs the pinned libraries of the programs of this folder, and sets `python`. Usage: . real_broker.bash
clients_dir=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
# shellcheck source=tests/real/programs/samples/libraries.bash
. "$clients_dir/../../samples/libraries.bash"

for_real_broker() { pip_install "$clients_dir/requirements.txt"; }
prepare_python
prepare real_broker "$clients_dir/requirements.txt"

# A wrapper such as that of pyenv would count as a part of the program.
# shellcheck disable=SC2034 # the caller uses it
python=$(python3 -c 'import sys; print(sys.executable)')
export PYTHONPATH=$cache/python:$cache/real_broker
