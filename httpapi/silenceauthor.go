package httpapi

import "github.com/futago/futago/internal/resource/mergepatch"

// dropAuthorOfOldComment keeps a patched silence from naming its stored author for a new comment.
// Without an author, the silence gets the caller if the comment differs, and otherwise the stored one.
func dropAuthorOfOldComment(merged, patch mergepatch.Object) {
	if _, namesAuthor := patch["author"]; !namesAuthor {
		delete(merged, "author")
	}
}
