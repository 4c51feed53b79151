// The functions that emscripten's linker does not find in the libraries.
/* global mergeInto, LibraryManager, Module, HEAPU32 */
mergeInto(LibraryManager.library, {
  // plots/explore/worker.js provides it.
  worker_gnuplot: function () {
    return Module.gnuplot();
  },

  // clang 22 turns setjmp() into calls of these two, which Debian 12's Emscripten lacks. The first one stores the calling frame and the
  // place in it. After a longjmp(), each frame with a setjmp() asks the second one whether it is the target: 0 means no.
  __wasm_setjmp: function (buffer, label, frame) {
    HEAPU32.set([frame, label], buffer >>> 2);
  },
  __wasm_setjmp_test: function (buffer, frame) {
    return HEAPU32[buffer >>> 2] === frame >>> 0 ? HEAPU32[(buffer >>> 2) + 1] : 0;
  },
});
