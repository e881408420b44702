package engine

import "strings"

// quoting is where a text stands in a command for a POSIX shell: for each $( that is open, and
// for the text itself, the quotes around it.
//
// Values of variables never become part of a command. They go into the environment, and
// the command names them there. So the worst that unusual quoting can do is to split a
// value into words; nothing in it is ever run.
type quoting struct {
	quotes  []byte // 0, ' or "
	escaped bool   // the next byte is
}

// read takes in the next piece of the command.
func (q *quoting) read(text string) {
	if q.quotes == nil {
		q.quotes = []byte{0}
	}
	for i := range len(text) {
		c, in := text[i], &q.quotes[len(q.quotes)-1]
		switch {
		case q.escaped:
			q.escaped = false
		case *in == '\'':
			if c == '\'' {
				*in = 0
			}
		case c == '\\':
			q.escaped = true
		case c == '"':
			*in ^= '"'
		case c == '\'' && *in == 0:
			*in = '\''
		case c == '(' && i > 0 && text[i-1] == '$':
			q.quotes = append(q.quotes, 0)
		case c == ')' && *in == 0 && len(q.quotes) > 1:
			q.quotes = q.quotes[:len(q.quotes)-1]
		}
	}
}

// export puts a value into the environment and returns its name there.
func (s *session) export(name, value string, env map[string]string) string {
	name = "FUTAGO_VAR_" + strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || r == '@' {
			return '_'
		}
		return r
	}, name)
	for env[name] != value { // node.a-b and node.a_b are two variables
		if _, taken := env[name]; !taken {
			env[name] = value
			break
		}
		name += "_"
	}
	if s.ClusterVersion >= 3 { // earlier versions leave an empty value unset
		env[name] = value
	}
	return name
}

// word returns what stands for an environment variable in a command that the leader has not
// compiled, as in sessions of cluster version 1.
func (q *quoting) word(name string) string {
	q.read("")
	switch q.quotes[len(q.quotes)-1] {
	case '"':
		return "${" + name + "}"
	case '\'':
		return `'"${` + name + `}"'`
	default:
		return `"${` + name + `}"`
	}
}

// plainForWindows reports whether no shell of Windows gives a meaning to anything in a value.
func plainForWindows(value string) bool {
	return !strings.ContainsFunc(value, func(r rune) bool {
		plain := r >= 0x80 || 'a' <= r|0x20 && r|0x20 <= 'z' || '0' <= r && r <= '9' || strings.ContainsRune(`._-/\:@+`, r)
		return !plain
	})
}
