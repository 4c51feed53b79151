# The longest wait of each variant under each failure: a table whose cells are darker for worse results, also in a grey print.
#   lead[], remark[]   the two texts of each cell, row by row, with the heads and the names of the rows
#   parts              how many numbers a lead can have, with " / " between them
#   shades             a letter for each cell: a digit of enum matrix_shade, or p for plain, h for a head, u for a prediction
#   shade_name[]       the key, from the digit 0 on; an empty name is left out
#   across             the number of columns

array fills[9] = ["#F8F9FA", "#FAE9B0", "#F5CC68", "#EDA543", "#D9772B", "#8F1D00", "#FFFFFF", "#DDF1E6", "#8F1D00"]
shade(i) = strstrt("012345678", shades[i:i])
is_dark(s) = s == 6 || s == 9
rows = lead_count / across
small = 0.88
face(bold, scale) = sprintf("%s,%g", bold ? "Helvetica Bold" : kind eq "svg" ? "" : "Helvetica", scale * em / (kind eq "svg" ? 1 : point))
names = smaller(12.5 * em, 0.3 * width)
edge(c) = c == 0 ? 0.0 : names + (c - 1) * (width - names) / (across - 1.0)
room(i) = edge((i - 1) % across + 1) - edge((i - 1) % across) - 0.8 * em

# The numbers of all cells end below each other. They shrink if they must.
has_parts(i) = (i - 1) % across > 0 && shades[i:i] ne "h" && strstrt(lead[i], " / ") > 0
part(text, n) = n > 1 ? part(text[strstrt(text, " / ") + 3:*], n - 1) : strstrt(text, " / ") > 0 ? text[1:strstrt(text, " / ") - 1] : text
own_scale(i) = shades[i:i] eq "u" ? small : 1
array ends[parts + 1]
ends[1] = 0.0
do for [n = 1:parts] {
    widest = 0
    do for [i = 1:lead_count] { if (has_parts(i)) { widest = larger(widest, own_scale(i) * wide(part(lead[i], n))) } }
    ends[n + 1] = ends[n] + widest + (n > 1 ? 0.3 * em : 0)
}
stretch = room(2) / larger(ends[parts + 1], 1)

# A list that is too long for one line breaks after its first item, and a failed expectation after its verdict.
item(text, space) = wide(text) > space && text[1:5] eq "FAIL " ? "FAIL\n".wrapped(text[6:*], space) : wrapped(text, space)
listed(text, space) = wide(text) <= space || strstrt(text, ", ") == 0 ? item(text, space) : \
    item(text[1:strstrt(text, ", ") - 1], space)."\n".listed(text[strstrt(text, ", ") + 2:*], space)
lead_height(i) = 1.25 * em + (has_parts(i) ? 0 : extra(lead[i], room(i)))
text_height(i) = lead_height(i) + (remark[i] eq "" ? 0 : small * (1.25 * em + leading * breaks(listed(remark[i], room(i) / small))))
padding(i) = shade(i) > 0 ? 0.7 * em : 0.3 * em
array tops[rows + 1]; array cell_height[rows]
tops[1] = 0
do for [r = 1:rows] {
    tallest = 0; cell_height[r] = 0
    do for [i = (r - 1) * across + 1:r * across] {
        own = text_height(i)
        tallest = larger(tallest, own + padding(i))
        if (shade(i) > 0) { cell_height[r] = larger(cell_height[r], own) }
    }
    tops[r + 1] = tops[r] + tallest
}

# The key continues on further lines.
array key_x[shade_name_count]; array key_y[shade_name_count]
key_width(s) = small * wide(shade_name[s]) + em
next_x = 0.0; next_y = tops[rows + 1] + 0.6 * em
do for [s = 1:shade_name_count] {
    if (shade_name[s] ne "" && next_x > 0 && next_x + key_width(s) > width) { next_x = 0.0; next_y = next_y + 1.8 * em }
    key_x[s] = next_x; key_y[s] = next_y
    next_x = next_x + (shade_name[s] eq "" ? 0 : key_width(s))
}
height = next_y + 2.1 * em
eval terminal

box = 'set object rectangle from screen (x0 + 1.0) / width, screen from_top(y0 + 1) to screen (x1 - 1.0) / width, screen from_top(y1 - 1) \
    behind fc rgb fills[s] fs solid border lc rgb (s == 7 ? frame : s == 1 ? grid : fills[s]) lw 0.5'
do for [i = 1:lead_count] {
    r = (i - 1) / across + 1; c = (i - 1) % across; s = shade(i)
    if (s > 0) { x0 = edge(c); x1 = edge(c + 1); y0 = tops[r]; y1 = tops[r + 1]; eval box }
    ink = is_dark(s) ? "white" : "black"
    start = edge(c) + 0.4 * em
    line = (tops[r] + tops[r + 1] - (s > 0 ? cell_height[r] : text_height(i))) / 2 + 0.62 * em
    if (has_parts(i)) {
        do for [n = 1:parts] {
            set label part(lead[i], n) at screen (start + stretch * ends[n + 1]) / width, screen from_top(line) right front tc rgb ink \
                font face(0, own_scale(i) * smaller(stretch, 1))
        }
    } else {
        set label wrapped(lead[i], room(i)) at screen start / width, screen from_top(line) left front tc rgb ink font face(shades[i:i] eq "h", 1)
    }
    set label listed(remark[i], room(i) / small) at screen start / width, screen from_top(line + lead_height(i) - 0.08 * em) left front tc rgb ink font face(0, small)
}
do for [s = 1:shade_name_count] {
    if (shade_name[s] ne "") {
        x0 = key_x[s]; x1 = x0 + key_width(s); y0 = key_y[s]; y1 = y0 + 1.7 * em; eval box
        set label shade_name[s] at screen (x0 + x1) / 2 / width, screen from_top((y0 + y1) / 2) centre front tc rgb (is_dark(s) ? "white" : "black") font face(0, small)
    }
}
unset border; unset tics
set margins 0, 0, 0, 0
plot [0:1] [0:1] NaN
