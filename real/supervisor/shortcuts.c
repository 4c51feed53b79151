/* Lets frequent system calls skip their ptrace stop, in a process tree that runs `alone` (supervisor.h). Half of the
 * calls of a server cannot wait, and the tracer only has to know about them before the next turn:
 *
 *   a transfer    reads or writes a socket of the links, a pipe or an event counter, with O_NONBLOCK
 *   a wake-up     of a private futex. The thread leaves a note, and gets 0, as if the waiters had woken by themselves
 *
 * The first such call at a place in the program stops, and the tracer replaces the instructions there with a jump to a
 * stub in the shared pages of vdso.c. The stub tries the shortcut, and otherwise makes the usual call. The C library
 * and Go have two forms that leave room for the jump:
 *
 *     syscall            ->  xor %ecx, %ecx            mov $SYS_futex, %eax  ->  jmp stub
 *     cmp $-4096, %rax   ->  jmp stub                  syscall                   syscall
 *
 * Other threads can be in the old call, or in a signal handler that returns to it. In the first form they continue at
 * the jump, and the stub knows them because a system call leaves its address in %rcx. */
#include <fcntl.h>
#include <linux/futex.h>
#include <string.h>
#include <sys/syscall.h>

#include "real/supervisor/handlers.h"

#define CODE_BYTES 512
#define STUB_BYTES 64
#define STUBS_MAX 120
#define STATE_AT 8192 /* after the code and the stubs */
#define FILES_MAX 2048
#define FILES_OF_PROCESS 211 /* the distance between the slots of two processes */
#define CALL_BYTES 2         /* of the instruction */
#define TEST_BYTES 6
#define JUMP_BYTES 5
#define STUB_TEST_AT 8
#define STUB_RETURN_AT 20
#define STUB_LOAD_AT 28
#define TEXT G_STRINGIFY

/* The code below knows this layout. The program can write anything here. */
struct shared {
    int64_t calls_left;
    uint32_t first_slot, wake_count;
    uint64_t worked;           /* a call has done more than look for input */
    uint64_t status[21];       /* room for a struct stat */
    uint64_t files[FILES_MAX]; /* by process and descriptor: the key of the file that the tracer has seen there */
    struct {
        uint64_t address;
        int64_t most;
    } wakes[VDSO_CALLS_MAX];
};
G_STATIC_ASSERT(STATE_AT + sizeof(struct shared) <= SHORTCUTS_BYTES && CODE_BYTES + STUBS_MAX * STUB_BYTES <= STATE_AT);

struct shortcuts {
    char *pages;
    volatile struct shared *shared;
    int64_t calls; /* that the running thread got */
    size_t stub_count;
};

#if MACHINE_SUPPORTED
/* Like a system call, the code changes only %rax, %rcx and %r11. It sets the carry flag if it has made the call. */
// clang-format off
__asm__(".pushsection .rodata.shortcuts, \"a\"\n"
        ".globl shortcut_code\n.hidden shortcut_code\n"
        "shortcut_code:\n"
        ".Lshortcut:\n"
        ".set .Lleft, .Lshortcut + " TEXT(STATE_AT) "\n"
        ".set .Lslot, .Lleft + 8; .set .Lwoken, .Lleft + 12; .set .Lworked, .Lleft + 16; .set .Lstatus, .Lleft + 24\n"
        ".set .Lfiles, .Lleft + 192; .set .Lwakes, .Lfiles + 8 * " TEXT(FILES_MAX) "\n"
        "    cmpq $0, .Lleft(%rip); jle .Lrefuse\n"
        "    cmp $" TEXT(SYS_futex) ", %rax; je .Lwake\n"
        /* a bit for read, write, readv, writev, sendto, recvfrom, sendmsg and recvmsg */
        "    cmp $63, %rax; ja .Lrefuse\n"
        "    movabs $0xf00000180003, %rcx; bt %rax, %rcx; jnc .Lrefuse\n"
        "    mov .Lslot(%rip), %ecx; add %edi, %ecx; and $" TEXT(FILES_MAX) " - 1, %ecx\n"
        "    lea .Lfiles(%rip), %r11; mov (%r11, %rcx, 8), %rcx; test %rcx, %rcx; jz .Lrefuse\n"
        "    push %rdi; push %rsi; push %rax; push %rcx\n"
        "    mov %edi, %edi; movabs $" TEXT(SHORTCUT_MARK) " << 32, %rcx; or %rcx, %rdi\n"
        /* the descriptor may have another file or other flags by now */
        "    lea .Lstatus(%rip), %rsi; mov $" TEXT(SYS_fstat) ", %eax; syscall; test %rax, %rax; jnz .Lrestore\n"
        "    mov (%rsi), %rax; shl $44, %rax; xor 8(%rsi), %rax; cmp (%rsp), %rax; jne .Lrestore\n"
        "    mov $" TEXT(F_GETFL) ", %esi; mov $" TEXT(SYS_fcntl) ", %eax; syscall\n"
        "    test $" TEXT(O_NONBLOCK) ", %eax; jz .Lrestore\n"
        "    pop %rcx; pop %rax; pop %rsi; syscall; pop %rdi\n"
        "    test %rax, %rax; js .Ldone; jmp .Lwork\n"
        ".Lrestore:\n"
        "    pop %rcx; pop %rax; pop %rsi; pop %rdi\n"
        ".Lrefuse:\n"
        "    clc; ret\n"
        ".Lwake:\n"
        "    cmp $" TEXT(FUTEX_WAKE_PRIVATE) ", %esi; jne .Lrefuse\n"
        "    mov .Lwoken(%rip), %ecx; cmp $" TEXT(VDSO_CALLS_MAX) ", %ecx; jae .Lrefuse\n"
        "    incl .Lwoken(%rip); shl $4, %ecx; lea .Lwakes(%rip), %r11; add %rcx, %r11\n"
        "    mov %rdi, (%r11); movslq %edx, %rax; mov %rax, 8(%r11); xor %eax, %eax\n"
        ".Lwork:\n"
        "    movb $1, .Lworked(%rip)\n"
        ".Ldone:\n"
        "    decq .Lleft(%rip); stc; ret\n"
        /* The first stub, and the model of all. A leaf function keeps data in the 128 bytes below its stack.
         * The bytes are a short jmp and a short jc, for which an assembler could choose the long form. */
        ".org .Lshortcut + " TEXT(CODE_BYTES) "\n"
        "1:  jrcxz 2f; .byte 0xeb, 3f - . - 1\n"
        ".org 1b + " TEXT(STUB_TEST_AT) " - 4\n"
        "4:  .byte 0x72, 2; syscall\n"
        "3:  .skip " TEXT(TEST_BYTES) "; jmp *5f(%rip)\n"
        ".org 1b + " TEXT(STUB_RETURN_AT) "\n"
        "5:  .quad 0\n"
        "    mov $" TEXT(SYS_futex) ", %eax\n"
        "2:  lea -128(%rsp), %rsp; call .Lshortcut\n"
        "    lea 128(%rsp), %rsp; jmp 4b\n"
        ".org 1b + " TEXT(STUB_BYTES) "\n"
        ".popsection");
// clang-format on
extern const char shortcut_code[CODE_BYTES + STUB_BYTES];
#else
static const char shortcut_code[CODE_BYTES + STUB_BYTES] = {0};
#endif

struct shortcuts *shortcuts_new(char *pages)
{
    memcpy(pages, shortcut_code, CODE_BYTES);
    struct shortcuts shortcuts = {.pages = pages, .shared = (struct shared *)(void *)(pages + STATE_AT)};
    return g_memdup2(&shortcuts, sizeof shortcuts);
}

/* ---- a place in the program ---- */

/* Returns the offset of the stub that makes this comparison and continues at that address. 0: there is no room. */
static size_t stub_need(struct shortcuts *shortcuts, const uint8_t *test, uint64_t next)
{
    enum { DISTANCE_AT = STUB_LOAD_AT + 11 }; /* in the call of the code */
    char stub[STUB_BYTES];
    memcpy(stub, shortcut_code + CODE_BYTES, sizeof stub);
    memcpy(stub + STUB_TEST_AT, test, TEST_BYTES);
    memcpy(stub + STUB_RETURN_AT, &next, sizeof next);
    size_t at = CODE_BYTES;
    for (size_t i = 0; i < shortcuts->stub_count; i++, at += STUB_BYTES)
        if (memcmp(shortcuts->pages + at, stub, DISTANCE_AT) == 0)
            return at;
    if (shortcuts->stub_count == STUBS_MAX)
        return 0;
    shortcuts->stub_count++;
    int32_t distance = -(int32_t)(at + DISTANCE_AT + sizeof distance);
    memcpy(stub + DISTANCE_AT, &distance, sizeof distance);
    memcpy(shortcuts->pages + at, stub, sizeof stub);
    return at;
}

void shortcut_offer(const struct tree *tree, const struct thread *thread)
{
    static const uint8_t compares[] = {0x0f, 0x05, 0x48, 0x3d}, loads[] = {0xb8, SYS_futex, 0, 0, 0, 0x0f, 0x05};
    static const uint8_t no_test[TEST_BYTES] = {0x66, 0x0f, 0x1f, 0x44};
    uint8_t code[JUMP_BYTES + CALL_BYTES + TEST_BYTES], *call = code + JUMP_BYTES;
    uint64_t pages = thread->process->shortcuts, end = thread->call.code, begin = end - sizeof loads;
    int64_t distance = (int64_t)(pages - begin);
    if (pages == 0 || end - pages < SHORTCUTS_BYTES || ABS(distance) > INT32_MAX - SHORTCUTS_BYTES ||
        !memory_read(thread->id, begin, code, sizeof code))
        return;
    bool tests = memcmp(call, compares, sizeof compares) == 0;
    size_t stub = tests ? stub_need(tree->shortcuts, call + CALL_BYTES, end + TEST_BYTES)
                  : memcmp(code, loads, sizeof loads) == 0 ? stub_need(tree->shortcuts, no_test, end)
                                                           : 0;
    if (stub == 0)
        return;
    uint8_t *first = tests ? call : code, *jump = tests ? call + CALL_BYTES : code;
    distance += (int64_t)stub + (tests ? 0 : STUB_LOAD_AT) - (jump + JUMP_BYTES - code);
    memcpy(first, (uint8_t[]){0x31, 0xc9}, CALL_BYTES); /* xor %ecx, %ecx */
    jump[0] = 0xe9;
    memcpy(jump + 1, &(int32_t){(int32_t)distance}, sizeof(int32_t));
    machine_code_write(thread->id, begin + (uint64_t)(first - code), first, sizeof(long));
}

/* ---- files ---- */

static uint32_t first_slot(const struct process *process)
{
    return (uint32_t)process->id * FILES_OF_PROCESS;
}

void shortcut_offer_file(const struct tree *tree, const struct thread *thread, const struct stat *status)
{
    if (thread->process->shortcuts == 0)
        return;
    uint32_t slot = (first_slot(thread->process) + (uint32_t)thread->call.argument[0]) % FILES_MAX;
    tree->shortcuts->shared->files[slot] = (uint64_t)status->st_dev << 44 ^ status->st_ino;
    shortcut_offer(tree, thread);
}

void shortcuts_forget_file(const struct tree *tree, dev_t device, ino_t inode)
{
    for (size_t slot = 0; tree->shortcuts != NULL && slot < FILES_MAX; slot++)
        if (tree->shortcuts->shared->files[slot] == ((uint64_t)device << 44 ^ inode))
            tree->shortcuts->shared->files[slot] = 0;
}

/* ---- a turn ---- */

/* A transfer can wake a thread that sleeps in the kernel, and the next one would race with that thread. */
static bool transfers_may_race(const struct tree *tree)
{
    for (guint i = 0; tree->restless && i < tree->threads->len; i++) {
        const struct thread *thread = tree->threads->pdata[i];
        if (thread->state == THREAD_FREE || (thread->state == THREAD_ASLEEP && !thread->wait.for_child))
            return true;
    }
    return false;
}

void shortcuts_lend(const struct tree *tree, const struct thread *thread, int64_t calls)
{
    struct shortcuts *shortcuts = tree->shortcuts;
    if (shortcuts == NULL)
        return;
    shortcuts->shared->calls_left = shortcuts->calls = transfers_may_race(tree) ? 0 : calls;
    shortcuts->shared->first_slot = first_slot(thread->process);
}

int64_t shortcuts_reclaim(const struct tree *tree, struct thread *thread)
{
    if (tree->shortcuts == NULL)
        return 0;
    volatile struct shared *shared = tree->shortcuts->shared;
    int64_t left = shared->calls_left, given = tree->shortcuts->calls;
    uint32_t wake_count = shared->wake_count;
    for (uint32_t i = 0; i < MIN(wake_count, VDSO_CALLS_MAX); i++) {
        int64_t most = shared->wakes[i].most;
        futex_wake(tree, thread, shared->wakes[i].address, MAX(most, 1));
    }
    if (shared->worked != 0)
        thread->idle_calls = 0;
    shared->calls_left = 0;
    shared->worked = shared->wake_count = 0;
    return given - CLAMP(left, 0, given);
}
