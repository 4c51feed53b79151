# Everything that `make demo` and `make test` need, for users without root. See docs/guides/install.md.
# conda-forge has no librabbitmq, so this builds crashq without support for real brokers.
name: crashq
channels: [conda-forge, nodefaults]
dependencies:
  - gcc=16
  - make=4
  - pkg-config=0.29
  - glib=2
  - gsl=2
  - yaml=0.2
  - json-c=0.18
  - libevent=2.1
  - gnuplot=6
  # for the tests
  - cmocka=2
  - python=3.15 # `make test` adds pytest, PyYAML and pandas with pip
  - jq=1
  - libxml2=2
  - git=2
  - pip
  - pip: [jsonschema==4.26.0, yq==4.4.5] # conda-forge has no builds of their dependencies for this Python
