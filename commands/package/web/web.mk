# `make web` compiles the simulator to WebAssembly. A source file NAME_web.c replaces NAME.c there.
WEB       := build/web
WEB_BUILD := build/wasm/$(notdir $(WEB_LIBRARIES))

WEB_FOUND    := $(wildcard $(addsuffix /*.c,$(filter-out real/% commands/deployment/% sim/check% commands/lab/http,$(SOURCE_DIRS))) sim/check/*_web.c)
WEB_REPLACED := $(patsubst %_web.c,%.c,$(filter %_web.c,$(WEB_FOUND))) commands/cli/main.c commands/lab/explore/web_server.c
WEB_OBJ      := $(patsubst %.c,$(WEB_BUILD)/%.o,$(filter-out $(WEB_REPLACED),$(WEB_FOUND)))
WEB_DATA     := $(wildcard scenarios/lessons/*.yaml scenarios/questions/*.yaml plots/*.gp plots/report/*)

# Emscripten's linker needs Debian's Node.js modules, which other builds of Node.js do not look for.
export NODE_PATH := /usr/share/nodejs

# Emscripten's own clang is too old for C23, so it compiles only the libraries. Its linker may lack WebAssembly's later features.
WEB_CC = $(CCACHE) clang-22 $(WEB_TARGET) -mcpu=mvp -I. -isystem $(WEB_LIBRARIES)/include -isystem $(WEB_LIBRARIES)/include/json-c -D_GNU_SOURCE \
	$(GLIB_API) -DCRASHQ_CAPS_BLOCKS -std=c23 -ffp-contract=off -Wall -Werror -MD -MP
WEB_OPT := -Oz
$(filter $(HOT:%=$(WEB_BUILD)/%/%),$(WEB_OBJ)): WEB_OPT := -O2
# This makes memset() faster for large ranges.
$(WEB_BUILD)/models/base/host/host_pages_web.o: WEB_OPT += -mbulk-memory
# Otherwise, clang gives main() a name that Debian 12's Emscripten does not know.
$(WEB_BUILD)/commands/lab/explore/jobs_web.o: WEB_OPT += -ffreestanding

.PHONY: web web-files
# Calling clang directly saves emcc's startup time for each file.
web:
	@command -v dpkg-query >/dev/null || { echo 'make web needs Debian, for emscripten and the sources of the libraries.' >&2; exit 1; }
	@tests/setup web
	+@export WEB_TARGET="$$(emcc --cflags)" && \
	  libraries=$$(WEB_CLANG="clang-$$(em-config CLANG_ADD_VERSION) $$WEB_TARGET" JOBS=$(JOBS) commands/package/web/libraries) && $(BUILDING) web-files WEB_LIBRARIES="$$libraries"
	@echo 'Wrote $(WEB). To try it: python3 -m http.server --bind 127.0.0.1 --directory $(WEB)'

web-files: $(WEB_BUILD)/crashq.js
	@commands/package/web/site $(WEB) $(WEB_BUILD) $(WEB_LIBRARIES)

$(WEB_OBJ): $(WEB_BUILD)/%.o: %.c
	@mkdir -p $(@D)
	$(if $(filter 1,$(V)),,@echo "  CC    $<"; )$(WEB_CC) $(WEB_OPT) -c $< -o $@

# GLib calls functions through pointers of other types, which WebAssembly allows only with EMULATE_FUNCTION_POINTER_CASTS.
# The objects are in no archive, where wasm-ld 19 would take a static function for the definition of a global one with the same name.
$(WEB_BUILD)/crashq.js: $(WEB_OBJ) $(WEB_DATA) commands/package/web/imports.js commands/package/web/web.mk
	$(if $(filter 1,$(V)),,@echo "  LINK  $@"; )emcc -O1 -o $@ $(WEB_OBJ) \
	  $(patsubst %,$(WEB_LIBRARIES)/%.a,glib pcre2 gsl json yaml) $(WEB_DATA:%=--embed-file %) \
	  --js-library commands/package/web/imports.js -sERROR_ON_UNDEFINED_SYMBOLS -sEMULATE_FUNCTION_POINTER_CASTS -sWASM_BIGINT \
	  -sMODULARIZE -sEXPORT_NAME=Crashq -sENVIRONMENT=worker -sINVOKE_RUN=0 -sEXIT_RUNTIME -sEXPORTED_RUNTIME_METHODS=FS,callMain \
	  -sALLOW_MEMORY_GROWTH -sTOTAL_STACK=8MB -sDYNAMIC_EXECUTION=0

-include $(WEB_OBJ:.o=.d)
