# Prints a Markdown page for the installed manual. A link to a file that is not installed, such as a source file, becomes plain text.
# Usage: INSTALLED='FILE...' awk -f page.awk PAGE      (all paths from the top of the repository)
BEGIN {
  for (i = split(ENVIRON["INSTALLED"], files, " "); i > 0; i--)
    do installed[files[i]]; while (sub("/[^/]*$", "", files[i]))
}

# The path from the top for a link of this page.
function target(link,   path) {
  path = "/" FILENAME
  sub("[^/]*$", "", path)
  sub("#.*", "", link)
  path = path link "/"
  while (sub("/[.]?/", "/", path) || sub("/[^/]+/[.][.]/", "/", path)) {}
  return substr(path, 2, length(path) - 2)
}

function linked(text, link,   path, name) {
  name = path = target(link)
  if (link ~ /:/ || path == "" || path in installed) return "[" text "](" link ")"
  sub(".*/", "", name)
  return index(text, name) ? text : text " (`" path "` in the sources)"
}

# The text of a link can span lines, and can contain code and brackets.
function paragraph_print(   done, token, opened, depth) {
  while (match(paragraph, /\\.|`[^`]*`|\[|\](\([^) ]+\))?/)) {
    done = done substr(paragraph, 1, RSTART - 1)
    token = substr(paragraph, RSTART, RLENGTH)
    paragraph = substr(paragraph, RSTART + RLENGTH)
    if (token == "[") opened[++depth] = length(done)
    if (token ~ /^\]./ && depth)
      done = substr(done, 1, opened[depth]) linked(substr(done, opened[depth] + 2), substr(token, 3, length(token) - 3))
    else
      done = done token
    if (token ~ /^\]/ && depth) depth--
  }
  printf "%s%s", done, paragraph
  paragraph = ""
}

/^ *```/ { fenced = !fenced }
fenced || /^ *(```|$)/ { paragraph_print(); print; next }
{ paragraph = paragraph $0 "\n" }
END { paragraph_print() }
