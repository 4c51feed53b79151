name: toolchain
description: Installs the compilers and runtimes that crashq targets, which are newer than those of Debian 12.
runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        generate-run-shell: false
    # With this sysroot, conda-forge's GCC uses Debian's headers and libraries.
    - shell: bash
      run: |
        micromamba create -y -p /opt/gcc --override-channels -c conda-forge gcc=16
        printf '#!/bin/sh\nexec /opt/gcc/bin/gcc --sysroot=/ "$@"\n' >/usr/local/bin/gcc
        chmod +x /usr/local/bin/gcc
        micromamba create -y -p /opt/runtimes --override-channels -c conda-forge python=3.15 pip nodejs=26 openjdk=25
        echo /opt/runtimes/bin >>"$GITHUB_PATH"
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        cache: false
