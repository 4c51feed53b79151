/* Reads the build ID of the running program: an ELF note, see elf(5). Partial results (shards, and the journal for
 * --resume) store it to identify the build that made their runs. */
#include "commands/cli/cli.h"

#include <link.h>

#include <glib.h>

static size_t note_padded(size_t bytes)
{
    return (bytes + 3) / 4 * 4;
}

static void notes_read(const guint8 *at, const guint8 *end, GString *id)
{
    while (at + sizeof(ElfW(Nhdr)) <= end) {
        const ElfW(Nhdr) *note = (const void *)at;
        const guint8 *content = at + sizeof *note + note_padded(note->n_namesz);
        at = content + note_padded(note->n_descsz);
        for (size_t i = 0; note->n_type == NT_GNU_BUILD_ID && at <= end && i < note->n_descsz; i++)
            g_string_append_printf(id, "%02x", content[i]);
    }
}

/* The first object is the program itself. */
static int program_read(struct dl_phdr_info *program, G_GNUC_UNUSED size_t size, void *id)
{
    for (size_t i = 0; i < program->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &program->dlpi_phdr[i];
        const guint8 *start = GSIZE_TO_POINTER(program->dlpi_addr + segment->p_vaddr);
        if (segment->p_type == PT_NOTE)
            notes_read(start, start + segment->p_memsz, id);
    }
    return 1;
}

char *build_id(void)
{
    g_autoptr(GString) id = g_string_new(NULL);
    dl_iterate_phdr(program_read, id);
    return g_strdup(id->len > 0 ? id->str : "unknown");
}
