package hinemos

import (
	"regexp"
	"testing"
)

func TestJavaClasses(t *testing.T) {
	for _, c := range []struct{ java, match, other string }{
		{`\p{Digit}+`, "12", "１２"},
		{`\p{Punct}+`, "$<=", "、"},
		{`\P{Digit}`, "１", "1"},
		{`[^\p{Alpha}_]`, "あ", "a"},
		{`a\h+[\h,]`, "a\t\u3000 ", "a\n,"},
		{`\p{Lu}\Q{Digit}`, "A{Digit}", "A1"},
	} {
		re := regexp.MustCompile(new(converter).whole(c.java, ""))
		if !re.MatchString(c.match) || re.MatchString(c.other) {
			t.Errorf("%s became %s, which must match %q and not %q", c.java, re, c.match, c.other)
		}
	}
}

func TestChangedRuleTextIsReported(t *testing.T) {
	expect(t, fromXML(`<syslogMonitors><syslogMonitor><monitor monitorId="M" facilityId="n" monitorType="2"/>
		<stringValue orderNo="1" pattern=".*" priority="0" processType="true" validFlg="true" message="see ${HOME}"/></syslogMonitor></syslogMonitors>`),
		"see ${dollar}{HOME}")
}
