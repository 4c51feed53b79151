/* Completes the marks of a timeline.csv that an earlier release wrote. Up to 0.3.0 the file has no marks, but
 * result.json lists the outages and failovers of one run. Up to 0.5.0 it has the times of only two kinds of losses. */
#include "analysis/result/result.h"

/* Returns false, and adds nothing, unless the two stored kinds of loss account for all lost messages. */
static bool losses_add(GArray *marks, double lost, bool has_other_fates)
{
    g_autoptr(GArray) losses = g_array_new(FALSE, FALSE, sizeof(struct lane_mark));
    double count = 0;
    for (guint i = 0; i < marks->len; i++) {
        struct lane_mark mark = g_array_index(marks, struct lane_mark, i);
        if (mark.lane != LANE_UNDELIVERED && (mark.lane != LANE_UNPROCESSED || has_other_fates))
            continue;
        mark.lane = LANE_LOST;
        count += mark.count;
        g_array_append_val(losses, mark);
    }
    if (count != lost)
        return false;
    g_array_append_vals(marks, losses->data, losses->len);
    return true;
}

static void list_add(GArray *marks, enum mark_lane lane, struct json_object *list)
{
    struct json_object *item;
    for (guint i = 0; (item = field_item(list, "", i)) != NULL; i++) {
        struct lane_mark mark = {lane, field_number(item, "start"), field_number(item, "end"), 1};
        if (lane == LANE_ELECTION)
            mark.begin = mark.end = field_number(item, "at") + field_number(item, "elected");
        if (mark.begin >= 0 && mark.end >= mark.begin)
            g_array_append_val(marks, mark);
    }
}

guint marks_migrate(GArray *marks, guint recorded, double lost, bool has_other_fates, struct json_object *run)
{
    static const char *const lists[] = {[LANE_PUBLISH] = "outage.publish.periods",
                                        [LANE_DELIVERY] = "outage.delivery.periods",
                                        [LANE_ELECTION] = "failover"};
    guint added = 0;
    if ((recorded >> LANE_LOST & 1) == 0 && losses_add(marks, lost, has_other_fates))
        added |= 1u << LANE_LOST;
    for (enum mark_lane lane = LANE_PUBLISH; lane <= LANE_ELECTION; lane++)
        if ((recorded >> lane & 1) == 0 && field(run, lists[lane]) != NULL) {
            list_add(marks, lane, field(run, lists[lane]));
            added |= 1u << lane;
        }
    return added;
}
