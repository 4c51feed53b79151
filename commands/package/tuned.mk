# The tuned program. The hot folders are compiled twice: first with counters, which commands/package/train fills, then across files and
# by these counts. gcc finds the counts of a source by the name of its object, so both objects differ only in their suffix.
HOT_SRC       := $(foreach folder,$(HOT),$(call SRC,$(folder)))
COUNTING_OBJ  := $(HOT_SRC:%.c=$(BUILD)/tuned/%.counting)
TUNED_OBJ     := $(HOT_SRC:%.c=$(BUILD)/tuned/%.o)
COLD_ARCHIVES := $(filter-out $(foreach folder,$(HOT),$(call LIB,$(folder))),$(ARCHIVES))
# Both compilations need the same flags, or the counts do not fit. The plain objects have all warnings, and two misfire with this much inlining.
TUNING        := -O3 --param inline-unit-growth=200 --param max-inline-insns-auto=100 --param large-function-growth=400 \
	-Wno-maybe-uninitialized -Wno-stringop-overflow
# Functions that the training never calls are optimised as usual.
BY_PROFILE    := $(TUNING) -flto=auto -fprofile-use -fprofile-partial-training -Wno-missing-profile

$(COUNTING_OBJ): $(BUILD)/tuned/%.counting: %.c
	@mkdir -p $(@D)
	$(if $(filter 1,$(V)),,@echo "  CC    $< (with counters)"; )$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) $(TUNING) -g0 -fprofile-generate -MMD -MP -c $< -o $@

$(BUILD)/tuned/crashq-counting: $(MAIN_OBJ) $(COUNTING_OBJ) $(COLD_ARCHIVES)
	$(call LINK_PROGRAM,-fprofile-generate)

$(BUILD)/tuned/trained: $(COUNTING_OBJ) commands/package/train | $(BUILD)/tuned/crashq-counting
	@find $(@D) -name '*.gcda' -delete
	$(if $(filter 1,$(V)),,@echo "  TRAIN $(@D)"; )commands/package/train $(@D)/crashq-counting
	@touch $@

$(TUNED_OBJ): $(BUILD)/tuned/%.o: %.c $(BUILD)/tuned/trained
	$(if $(filter 1,$(V)),,@echo "  CC    $< (tuned)"; )$(CC) $(ALL_CPPFLAGS) $(PKG_CFLAGS) $(ALL_CFLAGS) $(BY_PROFILE) -c $< -o $@

$(FASTEST): $(MAIN_OBJ) $(TUNED_OBJ) $(COLD_ARCHIVES)
	@mkdir -p $(@D)
	$(call LINK_PROGRAM,$(BY_PROFILE))
	@ln -sfn ../$(notdir $(BUILD))/tests $(@D)/tests # so that the benchmarks take this folder for a build
