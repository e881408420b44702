package alertfact

import "github.com/futago/futago/internal/fact"

// The facts about directories and single sign-on.
var (
	DirectoryRejects = fact.Declare(fact.Kind{
		Code: "directory-rejects", Params: "directory account",
		English:  "directory {directory} rejects the password of {account}, so its users cannot sign in; correct bind_password with futago directory edit",
		Japanese: "ディレクトリ {directory} が {account} のパスワードを拒否するため、ユーザーはサインインできません。futago directory edit で bind_password を修正してください",
	})
	DirectoryUnavailable = fact.Declare(fact.Kind{
		Code: "directory-unavailable", Params: "directory cause",
		English:  "the users of directory {directory} cannot sign in: {cause}",
		Japanese: "ディレクトリ {directory} のユーザーはサインインできません: {cause}",
	})
	DirectoryGroupSkipped = fact.Declare(fact.Kind{
		Code: "directory-group-skipped", Params: "directory group",
		English:  "group {group} of directory {directory} gives no role, because it does not exist, cannot be read or is on another server",
		Japanese: "ディレクトリ {directory} のグループ {group} は、存在しないか、読み取れないか、別のサーバーにあるため、ロールを与えません",
	})
	DirectoryWorks = fact.Declare(fact.Kind{
		Code:     "directory-works",
		English:  "the directory has passed its test",
		Japanese: "ディレクトリのテストに成功しました",
	})
	DirectoryRemoved = fact.Declare(fact.Kind{
		Code:     "directory-removed",
		English:  "the directory was removed",
		Japanese: "ディレクトリが削除されました",
	})
	ProviderUnavailable = fact.Declare(fact.Kind{
		Code: "identity-provider-unavailable", Params: "cause",
		English:  "the identity provider does not confirm sessions, so users who were removed there stay signed in: {cause}",
		Japanese: "ID プロバイダーでセッションを確認できないため、削除されたユーザーもサインインしたままになります: {cause}",
	})
	ProviderWorks = fact.Declare(fact.Kind{
		Code:     "identity-provider-works",
		English:  "the identity provider answers again",
		Japanese: "ID プロバイダーが再び応答しています",
	})
	ProviderUnused = fact.Declare(fact.Kind{
		Code:     "identity-provider-unused",
		English:  "no session depends on the identity provider any more",
		Japanese: "ID プロバイダーに依存するセッションはなくなりました",
	})
)
