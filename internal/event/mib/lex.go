package mib

import (
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// token is a word, a number, "::=" or one other character. Every string is the token `"`.
type token struct {
	text string
	line int
}

func errorAt(file string, line int, message string) *futago.Error {
	return futago.Errorf(futago.CodeInvalid, "%s: line %d: %s", file, line, message)
}

func isLetter(c byte) bool { return 'a' <= c|0x20 && c|0x20 <= 'z' }
func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isWord(c byte) bool   { return isLetter(c) || isDigit(c) || c == '-' || c == '_' }

func lex(f File) (tokens []token, err error) {
	s := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(f.Text)
	inMacro := false // its strings quote keywords
	for line := 1; s != ""; {
		n, text := 1, ""
		switch c := s[0]; {
		case c <= ' ' || c > '~':
		case strings.HasPrefix(s, "--"):
			n = commentLength(s, len(tokens) > 0 && tokens[len(tokens)-1].line == line)
		case c == '"' && !inMacro:
			n, text = stringLength(s), `"`
			if n == 0 {
				return nil, errorAt(f.Name, line, "a string is not closed")
			}
		case strings.HasPrefix(s, "::="):
			n, text = 3, "::="
		default:
			for isWord(c) && n < len(s) && isWord(s[n]) && !strings.HasPrefix(s[n:], "--") {
				n++
			}
			text = s[:n]
			inMacro = text == "MACRO" || inMacro && text != "END"
		}
		if text != "" {
			tokens = append(tokens, token{text, line})
			if len(tokens) > maxTokens {
				return nil, errorAt(f.Name, line, "the file has too many words")
			}
		}
		line, s = line+strings.Count(s[:n], "\n"), s[n:]
	}
	return tokens, nil
}

const (
	maxTokens = 1 << 20
	lookahead = 2048 // bytes
)

// commentLength ends a comment with its line. ASN.1 also ends it at a second "--", but
// authors rarely mean that unless an assignment is continued after it.
func commentLength(s string, afterCode bool) int {
	near, _, _ := strings.Cut(s[:min(len(s), lookahead)], "\n")
	if comment, rest, _ := strings.Cut(near[2:], "--"); afterCode && strings.Contains(rest, "::=") {
		return len(comment) + 4
	}
	line, _, _ := strings.Cut(s, "\n")
	return len(line)
}

var afterString = lazy.MustCompile(`^\s*(--|::=|\}|(SYNTAX|STATUS|DESCRIPTION|REFERENCE|REVISION|ORGANIZATION|CONTACT-INFO|(MAX-)?ACCESS|INDEX|AUGMENTS|DEFVAL|MODULE|GROUP|OBJECT|SUPPORTS|VARIATION|VARIABLES|ENTERPRISE|END)\s)`)

// stringLength returns 0 for a string that is not closed. A quote that no clause follows
// is taken as part of the text, if a better one comes before the next assignment.
func stringLength(s string) int {
	text, rest, closed := strings.Cut(s[1:], `"`)
	if !closed || strings.Contains(text, "::=") && strings.HasSuffix(strings.TrimSpace(text), "DESCRIPTION") {
		return 0
	}
	for range 20 {
		if afterString.MatchString(rest[:min(len(rest), lookahead)]) {
			return len(s) - len(rest)
		}
		var skipped string
		skipped, rest, closed = strings.Cut(rest, `"`)
		if !closed || strings.Contains(skipped, "::=") {
			break
		}
	}
	return len(text) + 2
}
