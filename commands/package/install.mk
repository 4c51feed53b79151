# Installation. The program finds its data in ../share/crashq, so an installed tree can be moved as a whole.
PREFIX ?= /usr/local
ROOT    = $(DESTDIR)$(patsubst ~/%,$(HOME)/%,$(PREFIX))

DATA_FILES = $(sort $(shell find plots scenarios -type f))
DOC_FILES  = README.md LICENSE $(wildcard docs/*.md docs/*/*.md models/README.md models/*/README.md)
# The pages link to these folders.
DOC_LINKS  = plots scenarios
# TOPIC:FILE for `crashq describe TOPIC`
DESCRIBED  = man:man/man1/crashq.1 completion:bash-completion/completions/crashq schema:crashq/scenario.schema.json

.PHONY: install uninstall deb

install:
	@tests/setup build
	@$(MAKE) $(PARALLEL) $(FASTEST)
	@install -D $(FASTEST) "$(ROOT)/bin/crashq" || \
	  { echo 'Use "sudo make install", or "make install PREFIX=~/.local".' >&2; exit 1; }
	@set -e; umask 022; share="$(ROOT)/share"; \
	for file in $(DATA_FILES); do install -D -m 644 $$file "$$share/crashq/$$file"; done; \
	for file in $(DOC_FILES); do install -D -m 644 $$file "$$share/doc/crashq/$$file"; done; \
	for link in $(DOC_LINKS); do ln -sfn ../../crashq/$$link "$$share/doc/crashq/$$link"; done; \
	for pair in $(DESCRIBED); do \
	  file="$$share/$${pair#*:}"; mkdir -p "$${file%/*}"; $(FASTEST) describe $${pair%:*} >"$$file"; \
	done
	@echo "Installed $(ROOT)/bin/crashq. To start: crashq example"

uninstall:
	@set -e; share="$(ROOT)/share"; rm -f "$(ROOT)/bin/crashq"; \
	for file in $(DATA_FILES:%=crashq/%) $(addprefix doc/crashq/,$(DOC_FILES) $(DOC_LINKS)) $(DESCRIBED); do \
	  rm -f "$$share/$${file#*:}"; \
	done; \
	for folder in "$$share/crashq" "$$share/doc/crashq"; do [ ! -d "$$folder" ] || find "$$folder" -type d -empty -delete; done

deb:
	@tests/setup deb
	@rm -rf build/deb/debian
	@eval "$$(dpkg-buildflags --export=sh)"; \
	$(MAKE) --no-print-directory install BUILD=build/deb PREFIX=/usr DESTDIR=build/deb/debian/crashq
	@commands/package/deb build/deb build
