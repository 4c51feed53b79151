/* Lets a traced program read the virtual clock without a ptrace stop. Most calls of a server read the clock, and
 * runtimes make them through the vDSO: a small library that the kernel maps into each program, also into a static
 * one.
 *
 * The tracer has two pages of shared memory, one with code and one with the clock. A new program attaches them before
 * its first instruction, and the functions of its vDSO become jumps to that code. Only one thread runs at a time, so
 * one clock serves all: before a thread continues, the tracer writes the time of its host there, and the number of
 * readings that its turn has left. The next reading is a system call, so a loop around the clock still ends its turn.
 *
 * If a step fails, the program gets no vDSO, and its runtime makes a system call for each reading. */
#include <dlfcn.h>
#include <elf.h>
#include <fcntl.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "real/supervisor/handlers.h"

#define PAGE_BYTES 4096
#define SLOT_BYTES 128                       /* of code, for each function */
#define PATCH_BYTES 16                       /* that replace the beginning of a function */
#define CLOCK_BYTES ((size_t)2 * PAGE_BYTES) /* the pages of shortcuts.c follow */
#define LOW_PLACE 0x100000                   /* below each program that has a fixed address */
#define IDLE_READINGS_MAX 20                 /* for a thread in a loop, which should soon nap */
#define TEXT G_STRINGIFY

struct clock_page {
    int64_t monotonic_ns, wall_lead_ns;
    int64_t step_ns; /* of each reading */
    int64_t readings_left;
};

/* In the order of their code. The kernel's getcpu and getrandom would show the real core and real random bytes. */
static const char *const functions[] = {"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time", "__vdso_getcpu",
                                        "__vdso_getrandom"};

struct vdso {
    int segment;
    char *code;
    volatile struct clock_page *clock;
    int64_t readings;                          /* that the running thread got */
    uint64_t offsets[G_N_ELEMENTS(functions)]; /* in the kernel's vDSO; 0: it lacks the function */
};

#if MACHINE_SUPPORTED
/* The code runs at another address than that of crashq, so no compiler flag may add to it. */
// clang-format off
__asm__(".pushsection .rodata.vdso, \"a\"\n"
        ".globl vdso_code\n.hidden vdso_code\n"
        "vdso_code:\n"
        ".Lcode:\n"
        ".set .Lclock, .Lcode + " TEXT(PAGE_BYTES) "\n"
        /* clock_gettime(): 0xf3 has a bit for each clock of time, and 0x21 for each one with a date */
        "    mov $" TEXT(SYS_clock_gettime) ", %eax\n"
        "    cmp $7, %edi; ja .Lcall\n"
        "    mov $0xf3, %ecx; bt %edi, %ecx; jnc .Lcall\n"
        "    test %rsi, %rsi; jz .Lcall\n"
        "    decq .Lclock + 24(%rip); js .Lcall\n"
        "    mov $0x21, %ecx; bt %edi, %ecx; call .Lread\n"
        "    mov %rax, (%rsi); mov %rdx, 8(%rsi); xor %eax, %eax; ret\n"
        ".Lcall:\n"
        "    syscall; ret\n"
        /* seconds in %rax and nanoseconds in %rdx; the carry flag asks for the date */
        ".Lread:\n"
        "    mov .Lclock(%rip), %rax; jnc 1f; add .Lclock + 8(%rip), %rax\n"
        "1:  mov .Lclock + 16(%rip), %rcx; add %rcx, .Lclock(%rip)\n"
        "    xor %edx, %edx; mov $1000000000, %ecx; div %rcx; ret\n"
        ".org .Lcode + " TEXT(SLOT_BYTES) "\n"
        "    mov $" TEXT(SYS_gettimeofday) ", %eax\n"
        "    test %rdi, %rdi; jz .Lcall\n"
        "    test %rsi, %rsi; jnz .Lcall\n"
        "    decq .Lclock + 24(%rip); js .Lcall\n"
        "    stc; call .Lread; mov %rax, (%rdi)\n"
        "    mov %edx, %eax; xor %edx, %edx; mov $1000, %ecx; div %ecx\n"
        "    mov %rax, 8(%rdi); xor %eax, %eax; ret\n"
        ".org .Lcode + 2 * " TEXT(SLOT_BYTES) "\n"
        "    mov $" TEXT(SYS_time) ", %eax\n"
        "    decq .Lclock + 24(%rip); js .Lcall\n"
        "    stc; call .Lread\n"
        "    test %rdi, %rdi; jz 1f; mov %rax, (%rdi)\n"
        "1:  ret\n"
        ".org .Lcode + 3 * " TEXT(SLOT_BYTES) "\n"
        "    mov $" TEXT(SYS_getcpu) ", %eax; jmp .Lcall\n"
        /* getrandom(): after ENOSYS, runtimes use the system call */
        ".org .Lcode + 4 * " TEXT(SLOT_BYTES) "\n"
        "    mov $-38, %rax; ret\n"
        ".org .Lcode + 5 * " TEXT(SLOT_BYTES) "\n"
        ".popsection");
// clang-format on
extern const char vdso_code[G_N_ELEMENTS(functions) * SLOT_BYTES];
#else
static const char vdso_code[G_N_ELEMENTS(functions) * SLOT_BYTES] = {0};
#endif

/* The tracer has the same vDSO as the program. False: it has none, or its functions leave no room for a patch. */
static bool offsets_find(uint64_t *ret_offsets)
{
    void *library = dlopen("linux-vdso.so.1", RTLD_LAZY | RTLD_NOLOAD);
    bool roomy = library != NULL;
    for (size_t i = 0; roomy && i < G_N_ELEMENTS(functions); i++) {
        const void *function = dlsym(library, functions[i]);
        ret_offsets[i] = function == NULL ? 0 : (uintptr_t)function - getauxval(AT_SYSINFO_EHDR);
        roomy = ret_offsets[i] % PATCH_BYTES == 0;
    }
    return roomy && ret_offsets[0] != 0;
}

/* The processor forbids the program to read its cycle counter. Switching that for each stop costs a sixth of the stop
 * in a virtual machine. So the tracer gives up the counter, too, once its own vDSO asks the kernel for the time. */
static void counter_renounce(const uint64_t *offsets)
{
    static const uint8_t numbers[] = {SYS_clock_gettime, SYS_gettimeofday};
    int memory = open("/proc/self/mem", O_WRONLY | O_CLOEXEC);
    bool patched = memory >= 0;
    for (size_t i = 0; patched && i < G_N_ELEMENTS(numbers); i++) {
        const uint8_t call[] = {0xb8, numbers[i], 0, 0, 0, 0x0f, 0x05, 0xc3}; /* mov $, %eax; syscall; ret */
        patched = offsets[i] != 0 &&
                  pwrite(memory, call, sizeof call, (off_t)(getauxval(AT_SYSINFO_EHDR) + offsets[i])) == sizeof call;
    }
    close(memory);
    if (patched)
        machine_counter_forbid();
}

/* A segment of System V needs no file that the program could reach. Linux keeps a removed one while it is attached. */
void vdso_create(struct tree *tree)
{
    struct vdso vdso = {0};
    if (!offsets_find(vdso.offsets) || (vdso.segment = shmget(IPC_PRIVATE, CLOCK_BYTES + SHORTCUTS_BYTES, S_IRWXU)) < 0)
        return;
    vdso.code = shmat(vdso.segment, NULL, 0);
    shmctl(vdso.segment, IPC_RMID, NULL);
    if ((intptr_t)vdso.code == -1)
        return;
    memcpy(vdso.code, vdso_code, sizeof vdso_code);
    vdso.clock = (struct clock_page *)(void *)(vdso.code + PAGE_BYTES);
    counter_renounce(vdso.offsets);
    tree->vdso = g_memdup2(&vdso, sizeof vdso);
    tree->shortcuts = tree->options->alone ? shortcuts_new(vdso.code + CLOCK_BYTES) : NULL;
}

/* ---- a new program ---- */

static void vdso_withhold(const struct thread *thread, uint64_t entry)
{
    memory_write(thread->id, entry, &(uint64_t){AT_IGNORE}, sizeof(uint64_t));
}

/* A jump to a shortcut reaches 2 GiB. The kernel would put the pages next to the C library, but a program of Go makes
 * its calls itself, at a low address. */
void vdso_offer(const struct tree *tree, struct thread *thread, struct loading loading, uint64_t own_start)
{
    static const uint8_t attach[PATCH_BYTES] = {0xb8, SYS_shmat, 0, 0, 0, 0x0f, 0x05}; /* mov $, %eax; syscall */
    const struct vdso *vdso = tree->vdso;
    if (vdso == NULL || !machine_code_write(thread->id, loading.base + vdso->offsets[0], attach, sizeof attach)) {
        vdso_withhold(thread, loading.entry);
        return;
    }
    thread->loading = loading;
    uint64_t place = tree->shortcuts != NULL && own_start < INT32_MAX ? LOW_PLACE : 0;
    machine_jump(thread->id, loading.base + vdso->offsets[0], (uint64_t[]){(uint64_t)vdso->segment, place, SHM_EXEC});
}

/* In a namespace of the program's own, the id can name another segment. */
static void pages_attached(struct tree *tree, struct thread *thread, long address)
{
    char code[SLOT_BYTES];
    bool works =
        memory_read(thread->id, (uint64_t)address, code, sizeof code) && memcmp(code, vdso_code, sizeof code) == 0;
    for (size_t i = 0; works && i < G_N_ELEMENTS(functions); i++) {
        uint8_t jump[PATCH_BYTES] = {0x48, 0xb8, [10] = 0xff, 0xe0}; /* movabs $, %rax; jmp *%rax */
        uint64_t target = (uint64_t)address + i * SLOT_BYTES, offset = tree->vdso->offsets[i];
        memcpy(jump + 2, &target, sizeof target);
        works = offset == 0 || machine_code_write(thread->id, thread->loading.base + offset, jump, sizeof jump);
    }
    if (!works)
        vdso_withhold(thread, thread->loading.entry);
    else if (tree->shortcuts != NULL)
        thread->process->shortcuts = (uint64_t)address + CLOCK_BYTES;
    machine_jump(thread->id, thread->loading.start, (uint64_t[]){0, 0, 0});
    thread->loading = (struct loading){0};
}

enum step call_shmat(struct tree *tree, struct thread *thread)
{
    (void)tree;
    thread->wait.returned = thread->loading.start != 0 ? pages_attached : NULL;
    return STEP_FREE;
}

/* ---- a turn ---- */

void vdso_lend(const struct tree *tree, const struct thread *thread, int64_t until_ns)
{
    struct vdso *vdso = tree->vdso;
    if (vdso == NULL)
        return;
    int64_t most = tree->options->alone && thread->idle_calls > 1 ? IDLE_READINGS_MAX : VDSO_CALLS_MAX;
    const struct node_clock *clock = &tree->hosts[thread->process->host].clock;
    vdso->clock->monotonic_ns = clock_read_ns(tree, thread->process->host, CLOCK_MONOTONIC);
    vdso->clock->wall_lead_ns =
        clock_origin_ns(tree, CLOCK_REALTIME) - clock_origin_ns(tree, CLOCK_MONOTONIC) + clock->wall_lead_ns;
    vdso->clock->step_ns = CALL_NS * (CLOCK_RIGHT_PPM + clock->gain_ppm) / CLOCK_RIGHT_PPM;
    vdso->clock->readings_left = vdso->readings =
        CLAMP((until_ns - tree->now_ns) / CALL_NS / cpu_budget_slowdown(tree, thread), 0, most);
    shortcuts_lend(tree, thread, vdso->readings);
}

int64_t vdso_reclaim(const struct tree *tree, struct thread *thread)
{
    struct vdso *vdso = tree->vdso;
    if (vdso == NULL)
        return 0;
    int64_t left = vdso->clock->readings_left; /* the program can write anything there */
    vdso->clock->readings_left = 0;
    return (vdso->readings - CLAMP(left, 0, vdso->readings) + shortcuts_reclaim(tree, thread)) * CALL_NS;
}
