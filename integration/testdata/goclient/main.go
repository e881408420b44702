// This program changes objects at each manager through a client from oapi-codegen. See ../../openapi.sh.
package main

import (
	"context"
	"log"
	"net/http"
	"os"

	"goclient/api"
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx, forward := context.Background(), new(true)
	signIn := api.WithRequestEditorFn(func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+os.Getenv("TOKEN"))
		return nil
	})
	for _, manager := range os.Args[1:] {
		c := must(api.NewClientWithResponses(manager, signIn))
		put := must(c.PutNodeWithResponse(ctx, "go1", &api.PutNodeParams{FutagoForward: forward}, api.NodeView{Id: "go1", Platform: "linux"}))
		tag := put.HTTPResponse.Header.Get("ETag")
		got := must(c.GetNodeWithResponse(ctx, "go1", &api.GetNodeParams{Consistency: new(api.GetNodeParamsConsistency("strong")), FutagoForward: forward}))
		removed := must(c.DeleteNodeWithResponse(ctx, "go1", &api.DeleteNodeParams{FutagoForward: forward, IfMatch: &tag}))
		if put.JSON200 == nil || tag == "" || got.JSON200 == nil || got.JSON200.Id != "go1" || removed.StatusCode() != http.StatusNoContent {
			log.Fatalf("%s: PUT %s, GET %s, DELETE %s", manager, put.Body, got.Body, removed.Body)
		}
		log.Println(manager, "ok")
	}
}
