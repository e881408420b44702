package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/unixscript"
)

// commandLine returns the command of script or misc_path for a shell.
func commandLine(s *statement) string {
	if s == nil {
		return ""
	}
	words := slices.Clone(s.args)
	for i, word := range words {
		if i > 0 && strings.ContainsAny(word, " \t") {
			words[i] = unixscript.Quote(word)
		}
	}
	line := strings.Join(words, " ")
	if strings.Count(line, "'") == 2 && line[0] == '\'' && line[len(line)-1] == '\'' {
		line = line[1 : len(line)-1]
	}
	return literalArguments(line)
}

// withBash runs a line in bash if it has bash's syntax. In dash, such a check can always pass.
func withBash(line string) string {
	if strings.Contains(line, "[[ ") || strings.Contains(line, "&>") || strings.Contains(line, "/dev/tcp/") {
		if program, _, _ := strings.Cut(line, " "); !strings.HasSuffix(program, "bash") {
			return unixscript.Through("bash", line)
		}
	}
	return line
}

// literalArguments escapes what a shell would interpret, because keepalived runs a script without one.
// A line with a pipe, a list or a redirection was written for the shell of an old keepalived, and stays.
func literalArguments(line string) string {
	var escaped []byte
	var quote byte
	for i := 0; i < len(line); i++ {
		c := line[i]
		switch {
		case c == '\\' && quote != '\'' && i+1 < len(line):
			escaped = append(escaped, c)
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '\'' || c == '"':
			quote = c
		case c == '|' || c == '<' || c == '>' || strings.HasPrefix(line[i:], "&&") || strings.HasPrefix(line[i:], "; "):
			return line
		case strings.IndexByte("&;$`()", c) >= 0:
			escaped = append(escaped, '\\')
		}
		escaped = append(escaped, line[i])
	}
	return string(escaped)
}

// forAnyServer replaces a real server's address in its command, but not as a part of a longer one.
func forAnyServer(command, address string) string {
	var b strings.Builder
	continues := func(c byte) bool {
		return c == '.' || c == '_' || c == ':' && strings.Contains(address, ":") || '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
	}
	for quoted := false; ; {
		before, after, found := strings.Cut(command, address)
		b.WriteString(before)
		if !found {
			return b.String()
		}
		quoted, command = quoted != (strings.Count(before, "'")%2 == 1), after
		switch {
		case before != "" && continues(before[len(before)-1]), after != "" && continues(after[0]):
			b.WriteString(address)
		case quoted:
			b.WriteString(`'$FUTAGO_SERVER'`)
		default:
			b.WriteString("$FUTAGO_SERVER")
		}
	}
}

// commandOfAll returns one command that checks each server with its own. A server without one is healthy.
func commandOfAll(servers []realServer, port int) string {
	if !slices.ContainsFunc(servers, func(s realServer) bool { return s.command != servers[0].command }) {
		return servers[0].command
	}
	line := []byte("case $FUTAGO_SERVER/$FUTAGO_SERVER_PORT in")
	for _, s := range servers {
		at := "*"
		if s.forwarding == futago.ForwardNAT {
			at = strconv.Itoa(cmp.Or(s.Port, port))
		}
		line = fmt.Appendf(line, " %s/%s) %s;;", s.Address, at, cmp.Or(s.command, "true"))
	}
	return string(line) + " *) echo the command has no case for this server; false;; esac"
}

// userOf returns the user that a statement names, and reports its group.
func (c *converter) userOf(s *statement) string {
	if group := s.arg(1); group != "" && group != s.arg(0) {
		c.note(s.line, "group %s is not converted: the script has the groups of user %s", group, s.arg(0))
	}
	return cmp.Or(s.arg(0), c.scriptUser)
}

// asUser runs all of a line as another user.
func asUser(user, line string) string {
	runuser := "/sbin/runuser -u " + unixscript.Quote(user) + " -- "
	if unixscript.Searches(line) || strings.ContainsAny(line, "|&;<>") {
		return unixscript.Through(runuser+"sh", line)
	}
	return runuser + line
}
