# Measures, such as lost messages, above a measure of the price, such as the confirm latency, with one point for each variant.
#   entry[], styles       names for the legend; entries after `styles` are grey
#   panels                their number; 0: the figure is the text in caption[1]
#   axis[], caption[]     of the price and of each panel
#   $points               style, and for each measure: value low high

eval measure_legend
panel = (panels > 2 ? 0.2 : panels == 2 ? 0.28 : 0.36) * width
eval measure_captions
left = 3.6 * em; right = 0.8 * em; bottom = 3.0 * em + extra(caption[1], width); above = 1.6 * em + caption_extra; gap = 0.7 * em
top = legend_height + 0.3 * em
height = top + panels * (above + panel + gap) - gap + bottom
eval terminal
entry_colour(i) = i > styles ? pale : colour(i)
entry_mark(i) = i > styles ? 7 : mark(i)
low(c) = valid(c + 1) ? column(c + 1) : column(c)
high(c) = valid(c + 2) ? column(c + 2) : column(c)
set grid lc rgb grid lw 0.6 lt 1
set multiplot
set lmargin at screen left / width; set rmargin at screen 1 - right / width
eval legend
if (panels == 0) {
    x_text = caption[1]; eval x_title
    unset border; unset tics; unset grid
    set tmargin at screen 1; set bmargin at screen 0
    plot [0:1] [0:1] 2
}
do for [r = 1:panels] {
    ceiling = top + r * above + (r - 1) * (panel + gap)
    set tmargin at screen 1 - ceiling / height
    set bmargin at screen 1 - (ceiling + panel) / height
    tick_x(text) = r < panels ? "" : text
    eval axis[1]
    eval axis[r + 1]
    p = r + 1; eval caption_label
    if (r == panels) { x_text = caption[1]; eval x_title }
    c = 3 * r + 2
    plot $points using ($1 == 0 ? to_x($2) : NaN):(to_y(column(c))) with points pt 7 ps 0.6 * size lc rgb pale, \
         for [i = 1:styles] $points using ($1 == i ? to_x($2) : NaN):(to_y(column(c))):(to_x(low(2))):(to_x(high(2))):(to_y(low(c))):(to_y(high(c))) \
             with xyerrorbars pt 7 ps no_mark lw 1 lc rgb colour(i), \
         for [i = 1:styles] $points using ($1 == i ? to_x($2) : NaN):(to_y(column(c))) with points pt mark(i) ps size lc rgb colour(i)
    unset label
}
unset multiplot
