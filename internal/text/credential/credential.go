// Package credential finds the credentials inside ordinary strings of the configuration:
// headers, URLs, request bodies, environments and mount options. It is pure.
package credential

import (
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

// MinLength is the shortest value that is masked in output, unless a job declares it secret.
// It keeps settings such as LANG=C from garbling a message.
const MinLength = futago.MinSecretValue

// Span is the place of a credential in a string.
type Span struct {
	// Name is that of the header, parameter or variable.
	Name       string
	Start, End int
}

const sealedPattern = `\{\{` + futago.SealedPrefix + `[A-Za-z0-9+/]+\}\}`

var (
	sealed     = lazy.MustCompile(sealedPattern)
	userinfo   = lazy.MustCompile(`(\w+)://((?:` + sealedPattern + `|[^/?#\s])+)@`)
	queryPair  = lazy.MustCompile(`[?&#]([^=&?#\s]+)=([^&#\s]+)`)
	formPair   = lazy.MustCompile(`(?:^|&)([\w.%\[\]$:+-]+)=([^&\s]+)`)
	jsonPair   = lazy.MustCompile(`"([\w.\[\]$:@ -]+)"\s*:\s*"((?:[^"\\]|\\.)+)"`)
	optionPair = lazy.MustCompile(`(?:^|,)(\w+)=([^,]+)`)
	// settingPair is for connection strings, such as those of PostgreSQL, ODBC and Azure, and for Java options.
	settingPair = lazy.MustCompile(`(?i)(?:^|[;,\s])((?:[\w.-]*[._-])?(?:password|secret|token)|pwd|clientsecret|(?:account|(?:shared)?access|api)_?key|sharedaccesssignature)=('[^']+'|[^;\s]+)`)
	cookiePair  = lazy.MustCompile(`(?:^|;)\s*([^=;\s]+)=([^;]+)`)
	// xmlPair is an element with only text, as in a SOAP request.
	xmlPair   = lazy.MustCompile(`<([\w:.-]+)(?:\s[^<>]*)?>([^<]+)</`)
	cdataPair = lazy.MustCompile(`(?s)<([\w:.-]+)(?:\s[^<>]*)?>\s*<!\[CDATA\[(.+?)\]\]>`)
	// attributePair is an attribute of an XML element.
	attributePair = lazy.MustCompile(`\s([\w:.-]+)=["']([^"']+)["']`)
	// nestedPair is JSON inside a JSON string, and listPair a JSON list.
	nestedPair = lazy.MustCompile(`\\"([\w.-]+)\\"\s*:\s*\\"((?:[^"\\]|\\\\\\.|\\[^"\\])+)\\"`)
	listPair   = lazy.MustCompile(`"([\w.-]+?)s?"\s*:\s*\[((?:\s*"(?:[^"\\]|\\.)*"\s*,?)+)\]`)
	numberPair = lazy.MustCompile(`"([\w.-]+)"\s*:\s*(\d{4,}|` + sealedPattern + `)`)
	listEntry  = lazy.MustCompile(`()"((?:[^"\\]|\\.)+)"`)
	// partPair is a field of a multipart form.
	partPair = lazy.MustCompile(`(?i)form-data; *name="([^"]+)"\r?\n(?:[^\r\n]+\r?\n)*\r?\n([^\r\n]+)`)
	// mysqlLogin and oracleLogin are the forms user:password@tcp(host) and user/password@database.
	mysqlLogin  = lazy.MustCompile(`^([\w.-]+):(.+)@(?:tcp|unix)\(`)
	oracleLogin = lazy.MustCompile(`(?:^|^jdbc:oracle:\w+:)([\w$#]+)/(` + sealedPattern + `|[^\s@/]+)@\S`)
	loginName   = lazy.MustCompile(`(?i)conn|dsn|login|userid|ora|db|database|jdbc`)
)

var urlLogin = lazy.MustCompile(`://([\w.%+-]*):([^@\s]+)@`)

// IsURL reports whether a JSON field holds URLs that Futago requests. It only prints console_url.
func IsURL(field string) bool {
	return slices.Contains([]string{"url", "urls", "uri", "proxy"}, field) || strings.HasSuffix(field, "_url") && field != "console_url"
}

// Bearing reports whether the strings of a JSON field can contain credentials.
func Bearing(field string) bool {
	return IsURL(field) || slices.Contains([]string{"headers", "env", "body", "options"}, field)
}

// In returns the credentials in a string of a JSON field, in order. Key is the string's key if the
// field is a map. A value with a {{variable}} only refers to a credential, and is left out.
func In(field, key, text string) []Span {
	whole := []Span{{key, 0, len(text)}}
	switch {
	case text == "":
	case IsURL(field):
		return inURL(text)
	case field == "headers" && inRequest(key) && literal(text):
		return whole
	case field == "headers" && strings.EqualFold(key, "Cookie"):
		return pairs(cookiePair, text, anyName)
	case field == "env" && (futago.IsCredentialName(key) || isWebhook(key, text)) && literal(text) && !futago.IsSetting(text):
		return whole
	case field == "headers" && strings.Contains(text, "://"):
		return inURL(text)
	case field == "env":
		return inConnection(key, text)
	case field == "body":
		return inBodyText(text)
	case field == "options":
		return pairs(optionPair, text, func(name string) bool { return futago.IsCredentialName(name) || name == "pass" })
	}
	return nil
}

// isWebhook reports whether a variable such as SLACK_WEBHOOK_URL holds a URL, whose path is its credential.
// It also accepts the sealed and masked forms of that URL.
func isWebhook(name, text string) bool {
	plain := strings.HasPrefix(text, "http") && !strings.Contains(text, futago.Masked) // a masked part keeps its stored value
	return strings.Contains(strings.ToLower(name), "webhook") && (plain || IsSealed(text) || text == futago.Masked)
}

// inConnection finds the passwords in a URL or a database's connection string.
func inConnection(name, text string) []Span {
	list := slices.Concat(pairs(settingPair, text, inBody), pairs(mysqlLogin, text, anyName))
	if loginName.MatchString(name) || strings.HasPrefix(text, "jdbc:") {
		list = append(list, pairs(oracleLogin, text, anyName)...)
	}
	list = slices.DeleteFunc(list, func(s Span) bool { return s.End-s.Start < MinLength })
	if strings.Contains(text, "://") {
		list = slices.Concat(inURL(text), unescapedPasswords(text), list)
	}
	return disjoint(list)
}

// unescapedPasswords finds the password of each URL in text, even if it contains / ? or #, as generated ones do.
func unescapedPasswords(text string) (list []Span) {
	for _, s := range pairs(urlLogin, text, anyName) {
		value := text[s.Start:s.End]
		if rest := strings.TrimLeft(value, "0123456789"); rest != value && strings.IndexAny(rest, "/?#,;") == 0 {
			continue // a port, as in http://host:4873/@scope
		}
		list = append(list, Span{"password", s.Start, s.End})
	}
	return list
}

// inBodyText does not rely on a content type. A form's field can hold JSON or XML.
func inBodyText(text string) []Span {
	var list []Span
	for _, re := range []lazy.Regexp{jsonPair, numberPair, nestedPair, xmlPair, cdataPair, attributePair, partPair} {
		list = append(list, pairs(re, text, inBody)...)
	}
	for _, m := range listPair().FindAllStringSubmatchIndex(text, -1) {
		name := text[m[2]:m[3]]
		for _, s := range pairs(listEntry, text[m[4]:m[5]], func(string) bool { return inBody(name) }) {
			list = append(list, Span{name, m[4] + s.Start, m[4] + s.End})
		}
	}
	if start := strings.TrimSpace(text) + " "; !strings.Contains(`{[<`, start[:1]) { // there, a form's value would run past its quote or tag
		list = append(list, pairs(formPair, text, inBody)...)
	}
	return disjoint(list)
}

// disjoint sorts spans, and joins those that overlap.
func disjoint(list []Span) (joined []Span) {
	slices.SortStableFunc(list, func(a, b Span) int { return a.Start - b.Start })
	for _, s := range list {
		if last := len(joined) - 1; last >= 0 && s.Start < joined[last].End {
			joined[last].End = max(joined[last].End, s.End)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

func anyName(string) bool { return true }

func literal(text string) bool { return !strings.Contains(text, "{{") || IsSealed(text) }

func pairs(re lazy.Regexp, text string, selects func(name string) bool) (list []Span) {
	for _, m := range re().FindAllStringSubmatchIndex(text, -1) {
		if name := text[m[2]:m[3]]; selects(name) && literal(text[m[4]:m[5]]) {
			list = append(list, Span{name, m[4], m[5]})
		}
	}
	return list
}

func inURL(text string) []Span {
	list, m := pairs(queryPair, text, inRequest), userinfo().FindStringSubmatchIndex(text)
	// SQL Server's URL has no login, and an @ in it belongs to a setting.
	if m == nil || len(list) > 0 && list[0].Start < m[1] || strings.HasPrefix(text, "jdbc:sqlserver:") {
		return list
	}
	s := Span{"password", m[4], m[5]}
	if user, _, found := strings.Cut(text[s.Start:s.End], ":"); found && !IsSealed(text[s.Start:s.End]) {
		s.Start += len(user) + 1
	} else if !strings.HasPrefix(text[m[2]:], "http") { // only there is a lone user name a token
		return list
	}
	if s.Start == s.End || !literal(text[s.Start:s.End]) {
		return list
	}
	return slices.Insert(list, 0, s)
}

// Origin returns the scheme, host and port of a URL, which may contain variables.
func Origin(text string) string {
	scheme, rest, found := strings.Cut(MaskSealed(text), "://")
	if !found {
		return ""
	}
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		rest = rest[:end]
	}
	return scheme + "://" + rest[strings.LastIndexByte(rest, '@')+1:]
}

// Embed returns a sealed secret as it stands inside a string.
func Embed(s futago.Secret) string { return "{{" + s.Reveal() + "}}" }

// IsSealed reports whether text is one result of [Embed].
func IsSealed(text string) bool {
	return strings.HasPrefix(text, "{{"+futago.SealedPrefix) && sealed().FindString(text) == text
}

// MaskSealed masks the embedded secrets of a text.
func MaskSealed(text string) string { return sealed().ReplaceAllLiteralString(text, futago.Masked) }

// Parts returns what a program may print of a secret on its own: the token of "Bearer TOKEN",
// the values of cookies, and the credentials in a URL or connection string.
func Parts(secret string) (list []string) {
	spans := inURL(secret)
	if scheme, token, _ := strings.Cut(secret, " "); slices.Contains([]string{"bearer", "basic", "token", "apikey", "splunk"}, strings.ToLower(scheme)) {
		list = append(list, token)
	} else if !strings.Contains(secret, "://") {
		spans = slices.DeleteFunc(pairs(cookiePair, secret, anyName), func(s Span) bool { return !secretCookie(s.Name, secret[s.Start:s.End]) })
	}
	for _, s := range spans {
		list = append(list, secret[s.Start:s.End])
	}
	for _, part := range append(list, secret) {
		if plain, err := url.QueryUnescape(part); err == nil && plain != part && strings.Contains(part, "%") {
			list = append(list, plain)
		}
		if plain, err := strconv.Unquote(`"` + part + `"`); err == nil && plain != part {
			list = append(list, plain)
		}
	}
	return slices.DeleteFunc(list, func(s string) bool { return len(s) < MinLength })
}

// secretCookie tells a cookie such as PHPSESSID, or a long token of any name, from a setting such as theme=dark or SID=ORCL.
func secretCookie(name, value string) bool {
	lower := strings.ToLower(name)
	session := strings.Contains(lower, "sess") || strings.HasSuffix(lower, "sid")
	return inRequest(name) || session && len(value) >= 8 || len(value) >= 20 && !strings.Contains(value, " ")
}
