# Detection time against mistakes. Points of one line differ in the varied parameter, whose value is printed next to them.
#   entry[], lines, along, value[]
#   axis_x, axis_y, caption_x, caption_y
#   $points    index of the text to print (0: none), line, place, and the value with its interval of: mistakes, detection time

eval measure_legend
right = 3.4 * em; do for [i = 1:value_count] { right = smaller(larger(right, wide(value[i])), 0.4 * width) }
left = 4.6 * em; bottom = 3.0 * em
top = legend_height + 1.9 * em
height = top + 0.55 * width + bottom
eval terminal
eval axis_x
eval axis_y
low(c) = valid(c + 1) ? column(c + 1) : column(c)
high(c) = valid(c + 2) ? column(c + 2) : column(c)
set grid lc rgb grid lw 0.6 lt 1
set lmargin at screen left / width; set rmargin at screen 1 - right / width
set tmargin at screen 1 - top / height; set bmargin at screen bottom / height
x_text = caption_x; eval x_title
set label 1 caption_y at screen 0.5 * em / width, screen 1 - (top - 1.0 * em) / height left
eval legend
plot for [i = 1:lines] $points using ($2 == i ? to_x($4) : NaN):(to_y($7)) with lines lw 1.4 lc rgb colour(i), \
     for [i = 1:lines] $points using ($2 == i ? to_x($4) : NaN):(to_y($7)):(to_x(low(4))):(to_x(high(4))):(to_y(low(7))):(to_y(high(7))) with xyerrorbars pt 7 ps no_mark lw 1 lc rgb colour(i), \
     for [i = 1:lines] $points using ($2 == i ? to_x($4) : NaN):(to_y($7)) with points pt mark(i) ps 0.8 * size lc rgb colour(i), \
     for [i = 1:lines] $points using ($2 == i ? to_x($4) : NaN):(to_y($7)):($1 > 0 ? literal(wrapped(value[int($1)], right)) : "") with labels left offset 0.6, 0.5 tc rgb colour(i)
