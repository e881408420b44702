package client

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestQueryTimeoutIsExplained(t *testing.T) {
	body := strings.NewReader(`{"status":"error","errorType":"timeout","error":"query timed out"}`)
	_, err := Refused(&http.Response{StatusCode: http.StatusServiceUnavailable, Body: io.NopCloser(body)})
	if !strings.HasPrefix(err.Error(), "query timed out") {
		t.Error(err)
	}
}
