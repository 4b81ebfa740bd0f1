// Uses the empty schema registry at the given URL through franz-go's client.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/sr"
)

func must[T any](value T, err error) T {
	expect(err, nil)
	return value
}

func expect(found, wanted any) {
	if fmt.Sprint(found) != fmt.Sprint(wanted) {
		panic(fmt.Sprintf("found %v instead of %v", found, wanted))
	}
}

func main() {
	ctx := context.Background()
	client := must(sr.NewClient(sr.URLs(os.Args[1])))
	inner := sr.Schema{Schema: `{"type":"fixed","name":"f","size":1}`}
	outer := sr.Schema{Schema: `["null","f"]`,
		References: []sr.SchemaReference{{Name: "f", Subject: "a/b", Version: 1}}}

	expect(must(client.CreateSchema(ctx, "a/b", inner)).Version, 1)
	expect(must(client.CreateSchema(ctx, "c", outer)).ID, 2)
	expect(must(client.Subjects(ctx)), "[a/b c]")
	expect(must(client.SchemaByID(ctx, 2)).References, outer.References)
	expect(must(client.SchemaTextByID(ctx, 1)), inner.Schema)
	expect(must(client.LookupSchema(ctx, "c", outer)).ID, 2)
	expect(must(client.SchemaReferences(ctx, "a/b", 1))[0].Subject, "c")
	expect(len(must(client.AllSchemas(ctx))), 2)
	expect(must(client.CheckCompatibility(ctx, "c", -1, inner)).Is, false)

	expect(client.SetCompatibility(ctx, sr.SetCompatibility{Level: sr.CompatNone}, "c")[0].Err, nil)
	expect(client.Compatibility(ctx, "c")[0].Level, sr.CompatNone)
	expect(client.ResetCompatibility(ctx, "c")[0].Err, nil)
	expect(client.SetMode(ctx, sr.ModeImport, "d")[0].Err, nil)
	imported := sr.Schema{Schema: `"int"`}
	expect(must(client.CreateSchemaWithIDAndVersion(ctx, "d", imported, 50, 3)).ID, 50)
	expect(client.ResetMode(ctx, "d")[0].Err, nil)

	expect(client.DeleteSchema(ctx, "d", 3, sr.SoftDelete), nil)
	expect(must(client.DeleteSubject(ctx, "c", sr.SoftDelete)), "[1]")
	expect(must(client.DeleteSubject(ctx, "c", sr.HardDelete)), "[1]")
	expect(must(client.Subjects(sr.WithParams(ctx, sr.ShowDeleted))), "[a/b d]")
}
