# Rows of the scorecard: the usual layout of the kind tradeoff. score_panels in style.gp explains its variables.

eval measure_scores
top = 0.0; height = scores_height
eval terminal
set multiplot
eval score_panels
unset multiplot
