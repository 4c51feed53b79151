/* Simulates corruption in the synced part of a node's log, for the fault `corrupt`: a flipped bit, a block of zeros, or
 * a lost end. It also tracks when the node discovers the damage.
 *
 * A running node works from its memory, and reads its log only when it starts. So damage stays hidden until the next
 * crash, and is gone if the node trims that part of its log before. Of several hidden damages, the one that the log
 * keeps longest stands for all. If the node has synced further records behind a lost end, the lost ones are zeros.
 *
 * The model neither damages disk_view.synced and disk_view.discarded, nor replaces a record by another valid one. */
#include <string.h>

#include "models/base/check.h"
#include "sim/world/blocks.h"

#define BLOCK_BYTES 512

static uint64_t disk_sound_end(const struct disk *disk)
{
    return disk->synced < disk->whole ? disk->synced : disk->whole;
}

uint32_t disk_sound_records(const struct disk *disk)
{
    uint32_t count = 0;
    struct record record;
    for (uint64_t at = disk->start; at < disk_sound_end(disk) && !disk->damage.exposed; count++)
        at += disk_record(disk, at, &record);
    return count;
}

static void damage_hide(struct disk *disk, const struct part_input *in)
{
    uint32_t records = disk_sound_records(disk);
    CHECK(in->keep[0] < records);
    struct record record;
    uint64_t from = disk->start, to = disk_sound_end(disk);
    for (uint32_t before = records - 1 - in->keep[0]; before > 0; before--)
        from += disk_record(disk, from, &record);
    uint64_t length = disk_record(disk, from, &record);
    if (in->argument == DAMAGE_BIT)
        to = from + length;
    else if (in->argument == DAMAGE_BLOCK && from + BLOCK_BYTES < to)
        to = from + BLOCK_BYTES;
    if (to < disk->damage.to)
        return;
    disk->damage.from = from;
    disk->damage.to = to;
    disk->damage.bit = (uint32_t)(in->value % (8 * length));
    disk->damage.kind = (uint8_t)in->argument;
}

void disk_expose_damage(struct disk *disk)
{
    const struct disk_damage hidden = disk->damage;
    if (hidden.to == 0)
        return;
    CHECK(hidden.from >= disk->start && hidden.to <= disk_sound_end(disk));
    uint8_t *bytes = disk->bytes + disk->offset + (hidden.from - disk->start);
    disk->synced = disk_sound_end(disk);
    if (hidden.kind == DAMAGE_BIT) {
        bytes[hidden.bit / 8] ^= (uint8_t)(1U << hidden.bit % 8);
    } else if (hidden.kind == DAMAGE_END && hidden.to == disk->synced) {
        memset(bytes, 0, disk->end - hidden.from);
        disk->end = hidden.from;
    } else {
        memset(bytes, 0, hidden.to - hidden.from);
    }
    disk->whole = hidden.from;
    disk->views = 0;
    disk->damage = (struct disk_damage){.exposed = 1, .discarded = hidden.discarded};
}

void disk_trim_damage(struct disk *disk)
{
    if (disk->damage.to <= disk->start)
        disk->damage = (struct disk_damage){.exposed = disk->damage.exposed, .discarded = disk->damage.discarded};
    else if (disk->damage.from < disk->start)
        disk->damage.from = disk->start;
}

void disk_corrupt(const struct world_shape *shape, struct disk *disk, const struct part_input *in,
                  struct part_effects *effects)
{
    damage_hide(disk, in);
    if (in->flags)
        return;
    disk_expose_damage(disk);
    struct observation *seen = &effect_input(effects, shape_part_monitor(shape), PART_MONITOR_OBSERVE)->u.observation;
    seen->kind = OBSERVE_DAMAGED;
    seen->actor = (uint16_t)(in->part - shape_part_disk(shape, 0));
}
