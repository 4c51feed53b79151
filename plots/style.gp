# The style that all figures share. crashq puts it before the file of the kind. Lengths are in pixels; 96 are an inch.
#   figure, kind (svg, png or pdf), width, em (size of the text)    from the command line; 0: not given
#   colour(i), mark(i)   for the i-th variant: the colours of Okabe and Ito, which colour-blind readers can distinguish. In grey, the marks
#                        distinguish them.
#   eval terminal        begins a figure with the variables width and height
#   eval x_title         writes x_text below the axis
#   eval measure_legend  sets legend_height from entry[] and entry_count
#   eval legend          draws the legend at the top, after legend_title
#   wrapped(text, room)  the text in lines of this width; extra(text, room) is the height of all lines but the first
#   eval measure_rows    sets names (their width) and row_extra from row[]; eval row_label writes row[i]
#   eval measure_captions  sets caption_extra from caption[]; eval caption_label writes caption[p] above ceiling

set encoding utf8
mm = 96 / 25.4; point = 96 / 72.0
given_width = width; given_em = em
width = width > 0 ? width : 88 * mm
em = em > 0 ? em : 8 * point
array colours[8] = ["#0072B2", "#D55E00", "#009E73", "#E69F00", "#56B4E9", "#CC79A7", "#000000", "#7F7F7F"]
array marks[8] = [7, 5, 9, 13, 11, 15, 6, 4]
colour(i) = colours[(i - 1) % 8 + 1]
mark(i) = marks[(i - 1) % 8 + 1]
pale = "#B8B8B8"; frame = "#444444"; grid = "#E4E4E4"
size = em / (kind eq "svg" ? 16.0 : 13.0) # of marks

terminal = 'if (kind eq "svg") { set terminal svg size width, height fixed font sprintf("Helvetica,Arial,sans-serif,%g", em) background "white" };' \
    .'if (kind eq "png") { set terminal pngcairo size 3 * width, 3 * height font sprintf("Helvetica,%g", em / point) fontscale 3 linewidth 3 pointscale 3 };' \
    .'if (kind eq "pdf") { set terminal pdfcairo size width / 96.0, height / 96.0 font sprintf("Helvetica,%g", em / point) fontscale 0.75 linewidth 1.5 };' \
    .'set output figure; set border 3 lc rgb frame lw 0.7; set tics nomirror out scale 0.4, 0.2 tc rgb "black"; set key noautotitle; unset key; set errorbars 0.6; set termoption noenhanced;' \
    .'set xtics offset 0, 0.45; set ytics offset 0.4, 0'

x_title = 'set label 900 wrapped(x_text, width) at screen inside(0.5 * (left + width - right), x_text) / width,' \
    .' screen (0.6 * em + extra(x_text, width)) / height center'
no_mark = 0.02 # size of an invisible mark; some readers of SVG do not accept 0

larger(a, b) = a > b ? a : b
smaller(a, b) = a < b ? a : b
wide(text) = 0.6 * em * strlen(text) # an estimate
leading = 1.5 * em
letters(room) = larger(3, int(room / (0.6 * em) + 0.01))
break_at(text, n, i) = i <= larger(n / 3, n - 40) ? n : strstrt(" .,-_:/(", text[i:i]) > 0 ? i : break_at(text, n, i - 1)
folded(text, n, spare) = strlen(text) <= n ? text : spare == 0 ? text[1:n - 1]."…" : \
    text[1:break_at(text, n, n)]."\n".folded(text[break_at(text, n, n) + 1:*], n, spare - 1)
breaks(text, n, spare) = strlen(text) <= n || spare == 0 ? 0 : 1 + breaks(text[break_at(text, n, n) + 1:*], n, spare - 1)
wrapped(text, room) = folded(text, letters(room), 11)
extra(text, room) = leading * breaks(text, letters(room), 11)
inside(centre, text) = smaller(centre, width - 0.5 * smaller(wide(text), width))
# `with labels` reads the escapes of a computed text once more
literal(text) = strlen(text) > 1 ? literal(text[1:strlen(text) / 2]).literal(text[strlen(text) / 2 + 1:*]) : \
    text eq "\134" ? "\134134" : text eq "\0042" ? "\1340042" : text

measure_rows = 'names = 0.0; do for [i = 1:row_count] { names = smaller(larger(names, wide(row[i])), 0.45 * width) };' \
    .'row_extra = 0.0; do for [i = 1:row_count] { row_extra = larger(row_extra, extra(row[i], names)) }'
row_label = 'set label wrapped(row[i], names) at graph 0, first i right offset char -0.8, 0.5 * extra(row[i], names) / leading'
measure_captions = 'caption_extra = 0.0; do for [i = 1:|caption|] { caption_extra = larger(caption_extra, extra(caption[i], width)) }'
caption_label = 'set label 1 wrapped(caption[p], width) at screen larger(0.2 * em, smaller(left, width - wide(caption[p]))) / width,' \
    .' screen 1 - (ceiling - 0.8 * em - extra(caption[p], width)) / height left'

if (!exists("legend_title")) { legend_title = "" }
measure_legend = 'array legend_x[entry_count + 1]; array legend_y[entry_count + 1]; legend_room = width - 2.2 * em;' \
    .'legend_end = wide(legend_title); legend_height = extra(legend_title, width);' \
    .'do for [i = 1:entry_count] {' \
    .'if (legend_end > 0 && legend_end + wide(entry[i]) > legend_room) { legend_height = legend_height + 1.4 * em; legend_end = 0.0; };' \
    .'legend_x[i] = legend_end + em; legend_y[i] = legend_height + 0.9 * em; legend_end = legend_end + wide(entry[i]) + 2.2 * em;' \
    .'legend_height = legend_height + extra(entry[i], legend_room); };' \
    .'legend_height = entry_count > 0 ? legend_height + 1.4 * em : 0'
legend_shift = kind eq "svg" ? -0.25 : -0.08 # text is as high as its mark
legend = 'set label 1000 wrapped(legend_title, width) left at screen 0.3 * em / width, screen 1 - 0.9 * em / height;' \
    .'do for [i = 1:entry_count] { set label 1000 + i wrapped(entry[i], legend_room) noenhanced left' \
    .' at screen legend_x[i] / width, screen 1 - legend_y[i] / height' \
    .' offset char 0.8, legend_shift point pt entry_mark(i) ps size lc rgb entry_colour(i) }'
entry_colour(i) = colour(i)
entry_mark(i) = mark(i)
tick_x(text) = text
tick_y(text) = text
