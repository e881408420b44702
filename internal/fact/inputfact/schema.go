package inputfact

import (
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// want is the one parameter that a violation of a schema may have.
const want = "{want}"

// The violations that a request for another release can cause.
var (
	UnexpectedProperty = violation("unexpected-property", "unexpected property", "不明なフィールドです")
	MissingProperty    = violation("expected-required-property", "expected required property {want} to be present", "{want} は必須です")
	UnknownParameter   = violation("unknown-parameter", "unknown query parameter", "不明なクエリパラメーターです")
)

// violations are worded as the library that validates requests words them, because it reports only text.
var violations = []*fact.Kind{
	UnexpectedProperty,
	MissingProperty,
	UnknownParameter,
	violation("expected-one-of", "expected value to be one of \"{want}\"", "\"{want}\" のいずれかにしてください"),
	violation("expected-boolean", "expected boolean", "true または false にしてください"),
	violation("expected-number", "expected number", "数値にしてください"),
	violation("expected-integer", "expected integer", "整数にしてください"),
	violation("expected-string", "expected string", "文字列にしてください"),
	violation("expected-array", "expected array", "リストにしてください"),
	violation("expected-object", "expected object", "オブジェクトにしてください"),
	violation("expected-minimum-number", "expected number >= {want}", "{want} 以上にしてください"),
	violation("expected-maximum-number", "expected number <= {want}", "{want} 以下にしてください"),
	violation("expected-min-length", "expected length >= {want}", "{want} 文字以上にしてください"),
	violation("expected-max-length", "expected length <= {want}", "{want} 文字以下にしてください"),
	violation("expected-min-items", "expected array length >= {want}", "{want} 個以上指定してください"),
	violation("expected-max-items", "expected array length <= {want}", "{want} 個以下にしてください"),
	violation("expected-match-pattern", "expected string to match pattern {want}", "パターン {want} に一致する文字列にしてください"),
	violation("expected-date-time", "expected string to be RFC 3339 date-time", "2027-01-31T03:00:00Z の形式の日時にしてください"),
	violation("expected-date", "expected string to be RFC 3339 date", "2027-01-31 の形式の日付にしてください"),
	violation("expected-duration", "expected string to be a duration like 500ms, 30s or 10m", "500ms、30s、10m のように単位を付けた時間にしてください"),
	violation("expected-month", "expected string to be a month like 2027-01", "2027-01 の形式の月にしてください"),
	violation("expected-name", "expected string to be letters, digits and . _ @ -, a letter or digit first", "英数字で始まり、英数字と . _ @ - からなる名前にしてください"),
	violation("expected-facility-id", "expected string to be letters, digits and . _ @ -, a letter or digit first, at most 64", "英数字で始まり、英数字と . _ @ - からなる 64 文字以下の ID にしてください"),
	violation("expected-job-id", "expected string to be letters, digits and . _ -, a letter or digit first, at most 64", "英数字で始まり、英数字と . _ - からなる 64 文字以下の ID にしてください"),
	violation("expected-one-line", "expected string to be one line", "1 行にしてください"),
	violation("expected-printable", "expected string to be printable", "制御文字は使えません"),
	violation("expected-address", "expected string to be either RFC 2673 ipv4 or RFC 2373 ipv6", "IPv4 または IPv6 のアドレスにしてください"),
	violation("invalid-integer", "invalid integer", "整数にしてください"),
	violation("invalid-float", "invalid float", "数値にしてください"),
	violation("invalid-boolean", "invalid boolean", "true または false にしてください"),
	violation("invalid-time", "invalid date/time for format "+time.RFC3339Nano, "2027-01-31T03:00:00Z の形式の日時にしてください"),
	violation("truncated-json", "unexpected end of JSON input", "JSON が途中で終わっています"),
	violation("expected-event-id", "expected string to be an event id", "イベント ID にしてください"),
}

// invalidPrefix stands for the error of package netip, which that library passes on.
var invalidPrefix = violation("expected-prefix", "{want} is not a valid CIDR address", "{want} は CIDR 形式のアドレスとして正しくありません")

func violation(code, english, japanese string) *fact.Kind {
	k := fact.Kind{Code: code, English: english, Japanese: japanese}
	if strings.Contains(english, want) {
		k.Params = "want"
	}
	return fact.Declare(k)
}

// Violation returns the fact of a message of that library. An unknown one stays as it is.
func Violation(message string) *futago.Fact {
	if arguments, isPrefix := strings.CutPrefix(message, "netip.ParsePrefix("); isPrefix {
		text, _ := strconv.QuotedPrefix(arguments) // it always quotes its input
		return invalidPrefix.New(text)
	}
	for _, k := range violations {
		if message == k.English {
			return k.New()
		}
		before, after, hasValue := strings.Cut(k.English, want)
		rest, begins := strings.CutPrefix(message, before)
		value, ends := strings.CutSuffix(rest, after)
		if hasValue && begins && ends {
			return k.New(value)
		}
	}
	return fact.Output(message)
}
