# Stand-ins for F5's commands, written from F5's reference. `run` prints what happens to one request.
foreach space {HTTP URI IP LB SSL static} { namespace eval $space {} }
set groups {
  paths {/a static /api api /api/v2 app-b}
  hosts {shop.example api old.example {}}
  office {10.0.0.0/8 all 10.1.0.0/16 lab}
}

proc hex {text} { binary encode hex [encoding convertto utf-8 $text] }
proc unhex {digits} { encoding convertfrom utf-8 [binary decode hex $digits] }

# tclsh lacks F5's operators, so they are replaced in the text. Their right operand must be quoted.
proc when {event args} {
  set body [string map {{ and } { && } { or } { || } {not [} {![} { equals "} { eq "}} [lindex $args end]]
  regsub -all {(\$\w+|\[[^][]*\]) (starts_with|ends_with|contains|matches_glob|matches_regex) ("[^"]*")} $body {[\2 \1 \3]} body
  lappend ::handlers [list $event [expr {[llength $args] > 1 ? [lindex $args 1] : 500}] $body]
}
proc equals {a b} { string equal $a $b }
proc starts_with {a b} { expr {[string first $b $a] == 0} }
proc ends_with {a b} { starts_with [string reverse $a] [string reverse $b] }
proc contains {a b} { expr {[string first $b $a] >= 0} }
proc matches_glob {a b} { string match $b $a }
proc matches_regex {a b} { regexp -- $b $a }

proc getfield {text separator n} { lindex [split [string map [list $separator \0] $text] \0] $n-1 }
proc substr {text skip {end {}}} {
  set rest [string range $text $skip end]
  if {[string is integer -strict $end]} { return [string range $rest 0 $end-1] }
  getfield $rest $end 1
}
proc findstr {text search {skip 0} {end {}}} {
  if {[contains $text $search]} { substr $text [expr {[string first $search $text] + $skip}] $end }
}
proc domain {name n} { join [lrange [split $name .] end-[incr n -1] end] . }
proc b64encode {text} { binary encode base64 $text }
proc URI::decode {text} { subst -nocommands -novariables [regsub -all {%([[:xdigit:]]{2})} $text {\\u00\1}] }
proc URI::query {uri name} { findstr &[findstr $uri ? 1] &$name= [string length &$name=] & }
proc URI::basename {uri} { lindex [split [getfield $uri ? 1] /] end }
proc IP::client_addr {} { set ::client }
proc IP::addr {address operator network} {
  lassign [split $network/32 /] base length
  binary scan [binary format c4c4 [split $address .] [split $base .]] B32B32 a b
  string equal -length $length $a $b
}
proc class {verb args} {
  if {$verb eq "lookup"} { set args [list -value [lindex $args 0] equals [lindex $args 1]] }
  lassign [lrange $args end-2 end] item operator group
  set found {}
  foreach {key value} [dict get $::groups $group] {
    if {$group eq "office" ? [IP::addr $item equals $key] : [$operator $item $key]} { set found [list $key $value] }
  }
  switch -- [lindex $args 0] { -name { lindex $found 0 } -value { lindex $found 1 } default { expr {$found ne ""} } }
}

proc HTTP::method {} { set ::method }
proc HTTP::status {} { set ::status }
proc HTTP::is_redirect {} { expr {$::status == 302} }
proc HTTP::host {} { header value host }
proc HTTP::uri {args} { set ::uri {*}$args }
proc HTTP::query {} { findstr $::uri ? 1 }
proc HTTP::path {{new {}}} { if {$new eq ""} { getfield $::uri ? 1 } else { uri $new[findstr $::uri ?] } }
proc HTTP::username {} { getfield [binary decode base64 [lindex [header value authorization] 1]] : 1 }
proc HTTP::header {verb {name {}} {value {}}} {
  set name [string tolower $name]
  set values [if {[dict exists $::headers $name]} { dict get $::headers $name }]
  switch -- $verb {
    value { lindex $values end }
    values { set values }
    count { llength $values }
    exists { dict exists $::headers $name }
    names { dict keys $::headers }
    insert { dict lappend ::headers $name $value }
    replace { dict set ::headers $name [list {*}[lrange $values 0 end-1] $value] }
    remove { dict unset ::headers $name }
    default { header value $verb }
  }
}
proc HTTP::cookie {verb {name {}} args} {
  set all [split [string map {{; } =} [header value cookie]] =]
  switch -- $verb {
    exists { dict exists $all $name }
    names { lmap line [header values set-cookie] { getfield $line = 1 } }
    insert { header insert set-cookie "[lindex $args 0]=[lindex $args 2]; path=[lindex $args 4]" }
    remove { header replace cookie [join [lmap {key value} [dict remove $all $name] { string cat $key = $value }] {; }] }
    secure { dict set ::headers set-cookie [lmap line [header values set-cookie] { regsub ^$name=.* $line {&; Secure} }] }
    default { if {[dict exists $all $verb]} { dict get $all $verb } }
  }
}
proc HTTP::respond {args} {
  if {$::reply ne ""} { error "multiple responses" }
  set ::reply $args
}
proc HTTP::redirect {location} { respond 302 location $location }
proc LB::server {what} { set ::pool }
proc SSL::disable {side} { set ::suffix -plain }
proc pool {name args} {
  if {$name ni {web api static down app-a app-b}} { error "no such pool" }
  set ::pool $name
}
proc active_members {name} { expr {$name ne "down"} }
proc drop {} { set ::reply 403 }
proc reject {} { drop }
proc event {verb {all {}}} { set ::disabled [expr {$all eq "" ? $::event : "*"}] }
proc log {facility text} { lappend ::out "log $text" }

proc fire {event} {
  set ::event $event
  foreach handler [lsort -integer -index 1 [lsearch -all -inline -index 0 $::handlers $event]] {
    if {![string match $::disabled $event] && [catch {uplevel 1 [lindex $handler 2]}] == 1} { set ::reply 500; break }
  }
  expr {$::reply eq ""}
}
proc load_headers {pairs} {
  set ::headers {}
  foreach {name value} $pairs { HTTP::header insert $name $value }
}
proc print_headers {side} {
  dict for {name values} $::headers { foreach value $values { lappend ::out "$side $name: [string trim $value]" } }
}
proc run {args} {
  lassign $args ::client ::method ::uri ::request ::status ::response
  lassign web ::pool ::reply ::out ::disabled ::suffix
  load_headers $::request
  if {[fire RULE_INIT] && [fire CLIENT_ACCEPTED] && [fire HTTP_REQUEST]} {
    lappend ::out "pool $::pool$::suffix $::uri"
    print_headers request
    load_headers $::response
    fire HTTP_RESPONSE
  }
  if {$::reply ne ""} { load_headers [lassign $::reply ::status] }
  print_headers response
  puts [hex [join [lappend ::out "status $::status"] \n]]
}
