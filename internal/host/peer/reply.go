package peer

import (
	"bytes"
	"encoding/json"
	"slices"
)

// pageTags tell HTML from other XML, also where a page has no html or body element.
var pageTags = []string{"<!doctype html", "<html", "<head", "<body", "<form", "<meta", "<script", "<h1", "<h2"}

// errorFields are empty or 0 in the reply to a request that has succeeded.
var errorFields = []string{"error", "errors", "errcode", "error_code"}

// IsPage reports whether a reply is a web page, such as a proxy's sign-in form. The content type cannot
// decide, because Slack labels its "ok" as HTML.
func IsPage(body []byte) bool {
	text := bytes.ToLower(bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff"))))
	has := func(tag string) bool { return bytes.Contains(text, []byte(tag)) }
	return bytes.HasPrefix(text, []byte("<")) && slices.ContainsFunc(pageTags, has)
}

// ReportsError reports whether a reply is a JSON object that says that the request has failed,
// in one of the ways that chat services and metric stores use.
func ReportsError(body []byte) bool {
	var reply map[string]json.RawMessage
	if json.Unmarshal(body, &reply) != nil {
		return false
	}
	for _, verdict := range []string{"ok", "success"} {
		value := string(reply[verdict])
		if value == "true" || value == "false" {
			return value == "false"
		}
	}
	saysError := string(reply["status"]) == `"error"` || string(reply["result"]) == `"error"`
	return saysError || slices.ContainsFunc(errorFields, func(name string) bool { return isSet(reply[name]) })
}

func isSet(value json.RawMessage) bool {
	compact := string(bytes.Join(bytes.Fields(value), nil))
	return !slices.Contains([]string{"", "null", "false", "0", `"0"`, `""`, "[]", "{}"}, compact)
}

// DeniesSuccess is [ReportsError] for a receiver of which nothing is known, and which may repeat
// what it was sent. It reads only ok, success and errcode.
func DeniesSuccess(body []byte) bool {
	var reply map[string]json.RawMessage
	if json.Unmarshal(body, &reply) != nil {
		return false
	}
	return string(reply["ok"]) == "false" || string(reply["success"]) == "false" || isSet(reply["errcode"])
}
