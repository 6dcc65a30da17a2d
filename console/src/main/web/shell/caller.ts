import { createContext, useContext } from "react";
import type { Caller } from "../api/types";

export const CallerContext = createContext<Caller>({ name: "", role: "viewer", tokenRequired: false, operations: [] });

export const useCaller = () => useContext(CallerContext);
