package credential

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/lazy"
)

const (
	wordStart      = `(?:^|[\s;&|('"/])`
	statementStart = `(?:^|[\n;&|('"])\s*(?:\S*/)?`
	blank          = `(?:[ \t]|\\\n)+`
	// arguments are those that a command has before an option.
	arguments = `(?:` + blank + `(?:'[^']*'|"[^"]*"|[^\s;&|'"()])+)*?` + blank
)

// programOption is an option that takes a password in one program, and means something else in others.
type programOption struct {
	// stem is in each of the program's names.
	stem string
	// variable is where the password belongs.
	variable string
	// before matches the command up to the option's value.
	before lazy.Regexp
	// hasUser says that the value is USER:PASSWORD.
	hasUser bool
}

// mysqlOption takes care that mysql and mariadb are also the names of users, directories and containers.
var mysqlOption = lazy.MustCompile(`(?:` + statementStart + `(?:mysql|mariadb)|` +
	wordStart + `(?:(?:mysql|mariadb-)(?:dump|admin|check|import|show|binlog)|(?:mysql|mariadb)` + blank + `-[^p\s]\S*))` + arguments + `-p`)

var programOptions = []programOption{
	{stem: "curl", variable: "PASSWORD", hasUser: true, before: lazy.MustCompile(wordStart + `curl` + arguments + `(?:-[fksSLv]*[uU][ \t]*|--(?:proxy-)?user[ =]+)`)},
	{stem: "mysql", variable: "MYSQL_PWD", before: mysqlOption},
	{stem: "mariadb", variable: "MYSQL_PWD", before: mysqlOption},
	{stem: "sshpass", variable: "SSHPASS", before: lazy.MustCompile(wordStart + `sshpass(?: +-v| +-P *\S+)* +-p *`)},
	{stem: "redis-cli", variable: "REDISCLI_AUTH", before: lazy.MustCompile(wordStart + `redis-cli` + arguments + `(?:-a|--pass) +`)},
	{stem: "sqlcmd", variable: "SQLCMDPASSWORD", before: lazy.MustCompile(wordStart + `sqlcmd` + arguments + `-P *`)},
	{stem: "ipmitool", variable: "IPMI_PASSWORD", before: lazy.MustCompile(wordStart + `ipmitool` + arguments + `-P *`)},
	{stem: "ldap", variable: "LDAP_PASSWORD", before: lazy.MustCompile(wordStart + `ldap(?:search|add|modify|delete|whoami|passwd)` + arguments + `-w *`)},
	{stem: "login", variable: "PASSWORD", before: lazy.MustCompile(wordStart + `(?:docker|podman) +login` + arguments + `-p +`)},
}

var (
	// namedOption is the beginning of --name VALUE.
	namedOption = lazy.MustCompile(`(?i)(?:^|\s)--?([\w-]*(?:pass|password|passwd|passphrase|token|api-?key|client-secret|community))` + blank)
	// switchOption matches the options that have such a name and take no value, as in pg_dump --no-password shop.
	switchOption = lazy.MustCompile(`(?i)^(?:no|ask|prompt|skip|with|without|use|show|print|get|generate|random|reset|change|check|allow|require|empty|stdin)-`)
	portMapping  = lazy.MustCompile(`^[\d.]+(?::\d+)+$`)
)

// inOptions returns the passwords that are the values of options, other than --name=VALUE.
func inOptions(text string) (list []Span) {
	if !strings.Contains(text, "-") {
		return nil
	}
	for _, m := range namedOption().FindAllStringSubmatchIndex(text, -1) {
		name := text[m[2]:m[3]]
		s, found := literalAt(text, m[1], name)
		if found && text[s.Start] != '-' && futago.IsCredentialName(name) && !switchOption.MatchString(name) {
			list = append(list, s)
		}
	}
	for _, o := range programOptions {
		if strings.Contains(text, o.stem) {
			list = append(list, o.passwords(text)...)
		}
	}
	return list
}

func (o programOption) passwords(text string) (list []Span) {
	for _, m := range o.before().FindAllStringIndex(text, -1) {
		s, found := literalAt(text, m[1], o.variable)
		if found && o.hasUser {
			var user string
			user, _, found = strings.Cut(text[s.Start:s.End], ":")
			s.Start += len(user) + 1
		}
		if found && !portMapping.MatchString(text[s.Start:s.End]) {
			list = append(list, s)
		}
	}
	return list
}

// InArgument is [InCommand] for an argument of a program that runs without a shell. earlier are the program and the arguments before it.
func InArgument(earlier []string, argument string) []Span {
	var words strings.Builder
	for _, word := range earlier {
		words.WriteString(asWord(word) + " ")
	}
	line := words.String()
	list := InCommand(argument)
	for _, s := range inOptions(line + asWord(argument)) {
		if s.Start >= len(line) {
			list = append(list, Span{s.Name, s.Start - len(line), s.End - len(line)})
		}
	}
	return disjoint(slices.DeleteFunc(list, func(s Span) bool { return isNoPassword(argument[s.Start:s.End]) }))
}

// asWord returns a text of the same length that a shell would take as one literal word, unless it begins with $.
func asWord(argument string) string {
	word := []byte(argument)
	for i, c := range word {
		if strings.IndexByte(" \t\r\n\f'\"`;&|()<>\\", c) >= 0 || c == '$' && i > 0 {
			word[i] = '_'
		}
	}
	return string(word)
}
