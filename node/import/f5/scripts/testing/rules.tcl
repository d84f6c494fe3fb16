## redirect to HTTPS
when HTTP_REQUEST { HTTP::redirect https://[getfield [HTTP::host] ":" 1][HTTP::uri] }
## switch with globs and shared bodies
when HTTP_REQUEST {
  switch -glob -- [string tolower [HTTP::path]] {
    "/api/v[0-9]/*" { pool api }
    *.png - *.css { pool static }
    / { HTTP::redirect /home }
    /x - default { pool app-a }
  }
}
## refusal by the path as sent
when HTTP_REQUEST { if { [HTTP::uri] contains "//" or [HTTP::path] contains "%61" or [HTTP::uri] ends_with "?" } { reject } }
## refusal by decoded path and address
when HTTP_REQUEST {
  set path [string tolower [URI::decode [HTTP::path]]]
  if { $path starts_with "/admin" and not [IP::addr [IP::client_addr] equals 10.1.0.0/16] } { HTTP::respond 403 content "No $path" }
}
## a later pool wins
when HTTP_REQUEST { pool api }
# next rule
when HTTP_REQUEST { if { [HTTP::method] eq "POST" } { pool static } }
## priorities and shared variables
when HTTP_REQUEST { append order b; HTTP::header insert X-Order $order }
# next rule
when HTTP_REQUEST priority 100 { set order a; return; set order z }
# next rule
when HTTP_RESPONSE { HTTP::header insert X-Order ${order}c }
## a refusal after a response wins
when HTTP_REQUEST { HTTP::respond 200 content ok }
# next rule
when HTTP_REQUEST { if { [HTTP::path] starts_with "/admin" } { drop } }
## a second response fails
when HTTP_REQUEST { HTTP::redirect /a; if { [HTTP::path] equals "/" } { HTTP::redirect /b } }
## disabled events
when HTTP_REQUEST { if { [HTTP::path] eq "/" } { event disable all } elseif { [HTTP::query] ne "" } { event disable } }
# next rule
when HTTP_REQUEST { pool api }
when HTTP_RESPONSE { HTTP::header remove Server }
## static variables and arrays
when RULE_INIT { set static::limit 12; array set static::pools { GET static POST api } }
when HTTP_REQUEST { if { [string length [HTTP::uri]] > $static::limit } { pool $static::pools([HTTP::method]) } }
## allow list at connection time
when CLIENT_ACCEPTED { if { not [class match [IP::client_addr] equals office] } { drop } }
when HTTP_REQUEST { log local0. "[class lookup [IP::client_addr] office] [class match -name [IP::client_addr] equals office]" }
## longest prefix in a data group
when HTTP_REQUEST { set name [class match -value -- [HTTP::path] starts_with paths]; if { $name ne "" } { pool $name } }
## data group with an empty value
when HTTP_REQUEST { if { [class match [HTTP::host] equals hosts] } { HTTP::respond 410 content "<[class lookup [HTTP::host] hosts]>" } }
## rewritten URI with a pool
when HTTP_REQUEST { pool api; HTTP::uri [string map -nocase {/api/ /v/ id= key=} [HTTP::uri]]; log local0. [HTTP::path] }
## rewritten path and host
when HTTP_REQUEST { HTTP::path /app[HTTP::path]; HTTP::header replace Host in.[domain [HTTP::host] 1]; log local0. [HTTP::header Host] }
## repeated headers
when HTTP_REQUEST { log local0. "[HTTP::header X-Tag]|[HTTP::header values X-Tag]|[HTTP::header count X-Tag]"; HTTP::header replace X-Tag new }
## removal of headers by prefix
when HTTP_RESPONSE { foreach name [HTTP::header names] { if { [string match -nocase x-* $name] } { HTTP::header remove $name } } }
## rewritten Location
when HTTP_REQUEST { set host [HTTP::host] }
when HTTP_RESPONSE { if { [HTTP::is_redirect] } { HTTP::header replace Location [string map [list http://inner https://$host] [HTTP::header Location]] } }
## replaced error page
when HTTP_RESPONSE { if { [HTTP::status] >= 500 } { HTTP::respond 503 content {잠시 후 'again' `${x}` \n} Set-Cookie a=1 Set-Cookie b=2 } }
## request cookies
when HTTP_REQUEST { if { [HTTP::cookie exists beta] && [HTTP::cookie beta] == 1 } { pool app-b; HTTP::cookie remove beta } }
## response cookies
when HTTP_RESPONSE { HTTP::cookie insert name seen value 1 path /; foreach name [HTTP::cookie names] { HTTP::cookie secure $name enable } }
## fallback pool
when CLIENT_ACCEPTED { set usual [LB::server pool] }
when HTTP_REQUEST { pool down; if { [active_members down] < 1 and [active_members $usual] } { pool $usual } }
## computed pool with catch
when HTTP_REQUEST { if { [catch { pool app-[URI::query [HTTP::uri] app] }] } { pool static member 192.0.2.3 80 } }
## scan
when HTTP_REQUEST { if { [scan [HTTP::path] {/%[^/]/v%d/%s} name version rest] == 3 } { HTTP::uri "/$rest?$name=[expr {$version * 2}]" } }
## findstr and substr
when HTTP_REQUEST { log local0. "[findstr [HTTP::uri] id= 3 &]|[substr [HTTP::uri] 1 3]|[URI::basename [HTTP::uri]]" }
## break and continue inside switch
when HTTP_REQUEST {
  set kept {}
  foreach part [split [HTTP::path] /] { switch -- $part { "" { continue } v2 { break } }; lappend kept $part }
  foreach {key value} [split [HTTP::query] &=] { lappend kept $value:$key }
  log local0. <[join $kept ,]>
}
## loops and arithmetic
when HTTP_REQUEST {
  set sum 0
  for {set i 0} {$i < 4} {incr i} { incr sum [lindex [split [IP::client_addr] .] $i] }
  while { $sum > 9 } { set sum [expr $sum / 2] }
  pool app-[expr { $sum % 2 ? "a" : "b" }]
}
## regular expressions
when HTTP_REQUEST {
  if { [regexp -nocase {^/(\w+)/(.*)$} [HTTP::path] -> first rest] } { log local0. [regsub -all {[aeiou]} $first {<&>}]$rest }
  if { [HTTP::path] matches_regex "png|users" || [HTTP::host] matches_glob "o?d.*" } { pool static }
}
## a variable that is not set fails
when HTTP_REQUEST { if { [HTTP::method] eq "GET" } { set ok yes }; log local0. [info exists ok]; if { !$ok } { drop } }
## basic authentication
when HTTP_REQUEST {
  if { [HTTP::username] ne "kim" } { HTTP::respond 401 WWW-Authenticate "Basic realm=\"a\""; return }
  HTTP::header insert X-User [b64encode [HTTP::username]]
}
## server-side TLS for some paths
when HTTP_REQUEST { if { [HTTP::path] starts_with "/a" } { SSL::disable serverside }; if { [HTTP::query] ne "" } { pool api } }
