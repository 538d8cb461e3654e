// Prints the shapes of TypeScript's types for shapes.py: `node shapes.mjs COMPILER FILE TYPE...`.
import { createRequire } from "node:module";

const [compiler, file, ...names] = process.argv.slice(2);
const ts = createRequire(file)(compiler);
const program = ts.createProgram([file], { strict: true, lib: ["lib.es5.d.ts"], types: [] });
const [checker, source] = [program.getTypeChecker(), program.getSourceFile(file)];
const flags = ts.TypeFlags;

function shape(type) {
  const choices = type.isUnion() ? type.types : [type];
  const others = choices.filter((one) => !(one.flags & (flags.Null | flags.Undefined)));
  return { ...shapeOfValues(others), null: choices.some((one) => one.flags & flags.Null) };
}

function shapeOfValues(types) {
  const are = (flag) => types.every((one) => one.flags & flag);
  if (are(flags.StringLiteral)) {
    return { kind: "string", words: types.map((one) => one.value).sort() };
  }
  if (are(flags.String)) return { kind: "string" };
  if (are(flags.Number)) return { kind: "number" };
  if (are(flags.BooleanLike)) return { kind: "boolean" };
  if (!are(flags.Object | flags.Intersection)) return {};
  const [items, values] = [types[0].getNumberIndexType(), types[0].getStringIndexType()];
  if (items) return { kind: "array", items: shape(items) };
  if (values) return { kind: "object", values: shape(values) };
  const fields = types[0].getProperties().map((field) => [field.name, {
    ...shape(checker.getTypeOfSymbolAtLocation(field, source)),
    required: !(field.flags & ts.SymbolFlags.Optional),
  }]);
  return { kind: "object", fields: Object.fromEntries(fields) };
}

const wanted = checker.getExportsOfModule(checker.getSymbolAtLocation(source))
  .filter(({ name }) => names.includes(name))
  .map((symbol) => [symbol.name, shape(checker.getDeclaredTypeOfSymbol(symbol))]);
console.log(JSON.stringify(Object.fromEntries(wanted)));
