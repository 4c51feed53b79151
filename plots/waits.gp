# A table of failures. The first half has a panel for each variant, with a dot for each job of one run. The second half has the longest wait in
# each failure. They stand side by side if there is room, and otherwise one above the other.
#   entry[], row[]       the variants and the failures
#   has_example          0: there is only the second half
#   $jobs                variant sent wait lost; with example_title, fault_begin, fault_end, sent_axis, sent_title, wait_axis, wait_title
#   $longest             row variant mean least most harmed; with remark[] for each of its lines, failures_title, longest_axis, longest_title

bold = sprintf("Helvetica Bold,%g", kind eq "svg" ? em : em / point)
alarm = "#B00000"
beside = has_example && width >= 50 * em
eval measure_legend
names = 0.0; do for [i = 1:row_count] { names = smaller(larger(names, wide(row[i])), (beside ? 0.2 : 0.4) * width) }
row_extra = 0.0; do for [i = 1:row_count] { row_extra = larger(row_extra, extra(row[i], names)) }
remarks = 0.0; do for [i = 1:remark_count] { remarks = larger(remarks, wide(remark[i])) }
row_height = larger((remarks > 0 ? 0.72 : 0.6) * em * entry_count + 0.5 * em, 1.5 * em + row_extra)
rows_height = row_height * row_count
example_height = !has_example ? 0 : beside ? rows_height : 6.0 * em * entry_count
if (beside) { rows_height = example_height = larger(rows_height, 6.0 * em * entry_count) }
top = legend_height + 2.0 * em
rows_top = top + (has_example && !beside ? example_height + 5.4 * em : 0)
height = rows_top + rows_height + 3.1 * em
split = beside ? 0.42 * width : 0
eval terminal
set multiplot
eval legend
heading(text, x, y) = sprintf('set label wrapped(%s, page) at screen %g / width, screen from_top(%g) left font bold', text, x, y - 0.9 * em)
axis_name(text) = sprintf('set label %s at screen 0.5 * (left + width - right) / width, screen from_top(ceiling + panel + 2.3 * em) center', text)

if (has_example) {
    left = 4.2 * em; right = beside ? width - split + em : em
    gap = 0.9 * em; panel = (example_height - gap * (entry_count - 1)) / entry_count
    eval heading("example_title", 0.3 * em, top)
    set label wait_title center rotate by 90 at screen 0.9 * em / width, screen from_top(top + 0.5 * example_height)
    do for [v = 1:entry_count] {
        ceiling = top + (v - 1) * (panel + gap)
        x_named = v == entry_count
        eval place_panel; eval sent_axis; eval wait_axis
        if (x_named) { eval axis_name("sent_title") }
        set object 1 rectangle from first to_x(fault_begin), graph 0 to first to_x(fault_end), graph 1 behind fc rgb grid fs solid noborder
        set label entry[v] at graph 1, graph 1 right offset 0, -0.6 front
        plot $jobs using ($1 == v && $4 == 0 ? to_x($2) : NaN):(to_y($3)) with points pt 7 ps 0.22 * size lc rgb colour(v), \
            $jobs using ($1 == v && $4 == 1 ? to_x($2) : NaN):(to_y($3)) with points pt 2 ps 0.6 * size lc rgb alarm
        unset label
    }
    unset object 1
}

left = split + names + em; right = remarks + 1.2 * em; ceiling = rows_top; panel = rows_height; x_named = 1
eval place_panel; eval longest_axis
eval heading("failures_title", split + 0.3 * em, rows_top)
eval axis_name("longest_title")
set yrange [row_count + 0.5:0.5]; unset ytics; set border 1
set grid xtics lc rgb grid lw 0.6 lt 1
do for [i = 1:row_count] {
    eval row_label
    if (i % 2 == 0) { set object rectangle from graph 0, first i - 0.5 to screen 1 - 0.3 * em / width, first i + 0.5 behind fc rgb "#F3F3F3" fs solid noborder }
}
line_of(r, v) = r + 0.86 * ((v - 0.5) / entry_count - 0.5)
plot for [v = 1:entry_count] $longest using ($2 == v ? to_x($4) : NaN):(line_of($1, v)):(to_x($5) - to_x($4)):(0) with vectors nohead lw 1.1 lc rgb colour(v), \
    for [v = 1:entry_count] $longest using ($2 == v ? to_x($3) : NaN):(line_of($1, v)) with points pt mark(v) ps 0.62 * size lc rgb colour(v), \
    for [harmed = 0:1] $longest using (valid(5) ? to_x($5) : low_x):(line_of($1, $2)):($6 == harmed ? literal(remark[int($0) + 1]) : "") \
        with labels left offset 0.7, 0 font (harmed ? bold : "") tc rgb (harmed ? alarm : frame)
unset multiplot
