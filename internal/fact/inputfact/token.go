package inputfact

import "github.com/futago/futago/internal/fact"

// TokenNameTaken is the warning about an earlier API token with a new one's name.
var TokenNameTaken = fact.Declare(fact.Kind{
	Code: "token-name-taken", Params: "token id",
	English:  "another API token is named {token}, and stays valid until futago token remove {id}",
	Japanese: "{token} という名前の API トークンは他にもあり、futago token remove {id} を実行するまで有効です",
})
